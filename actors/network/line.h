// One connection of a peer_link to its peer, made again whenever it breaks.
//
//            ┌──────── failed: back off ◄─────────────┐
//            ▼                                        │
//   waiting ─── alarm ──► dialing ── socket ──► greeting ── handle ──► connected
//      ▲                                                                  │
//      └────────────────────────── down ◄─────────────────────────────────┘
//
// The line dials in a separate thread, so a peer that does not answer delays no other. It backs off
// with a cap and jitter. It never uses a handle after the connection was lost.
#pragma once

#include <functional>
#include <random>
#include <set>
#include <string>
#include <typeindex>

#include "actors/core/backoff.h"
#include "actors/core/timing.h"
#include "actors/messages/alarm.h"
#include "actors/messages/interfaces.h"
#include "actors/network/channel.h"

namespace troupe {

using peer_link_actor = peer_actor::extend<reacts_to<committed>, reacts_to<tick>>;

class line {
 public:
  struct options {
    std::shared_ptr<const network_identity> here;
    node_id peer;
    std::string name;     // of the peer, for the log; empty: this line is not logged
    std::string address;  // host:port
    core::timing timing;
    duration backoff_min;
    duration backoff_max;
    uint64_t seed;
    duration greeting_timeout;
    std::function<caf::actor()> connect;  // in place of TCP, as in peer_link::options
  };

  line(peer_link_actor::pointer self, options o);
  ~line();
  line(const line&) = delete;
  line& operator=(const line&) = delete;

  // Null while there is no connection.
  const peer_actor& remote() const { return remote_; }
  // Whether the peer's version has this request.
  bool knows(std::type_index request) const { return !unknown_.contains(request); }

  // A node of a release would ignore the group of a request, and take it for one of its own.
  bool takes(group_id group) const { return !group || has_groups_; }

  // Whether this was the end of the connection.
  bool on_down(const caf::down_msg& m);
  void on_tick(const tick& t);

 private:
  void connect();
  void greet(caf::actor channel);
  void on_greeting(const greeting& g);
  caf::actor watched() const;
  void retry(const std::string& why);

  peer_link_actor::pointer self_;
  options options_;
  std::mt19937_64 random_;
  caf::actor channel_;
  peer_actor remote_;
  std::set<std::type_index> unknown_;  // the requests that the peer's version does not have
  bool has_groups_ = false;
  core::backoff backoff_;
  std::string last_failure_;
  // The same without TLS, for a peer that has none yet.
  std::shared_ptr<const network_identity> plain_;
  bool try_plain_ = false;
  alarm retry_;
};

}  // namespace troupe
