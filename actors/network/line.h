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
#include "actors/network/channel.h"
#include "actors/protocol/messages/alarm.h"
#include "actors/protocol/messages/interfaces.h"

namespace troupe {

using peer_link_actor = peer_actor::extend<reacts_to<committed>, reacts_to<tick>>;

struct link_options {
  server_actor owner;   // the link ends with this server
  node_id peer;         // 0: any node at this address
  std::string address;  // host:port
  core::timing timing;
  duration client_deadline = std::chrono::seconds(10);
  byte_count unanswered = MiB(128);
  duration backoff_min = std::chrono::milliseconds(20);
  duration backoff_max = std::chrono::milliseconds(1000);
  uint64_t seed = 0;
  node_id self = {};  // the owner's
  troupe::security security = {};
  // Opens a connection over a transport of the program, or over CAF's middleman; empty: over TCP.
  // It returns null for a second connection that the network cannot have.
  std::function<caf::actor(bool urgent)> connect = {};
  std::optional<duration> greeting_timeout = {};  // of that connection; by default an RPC's
  // A client process has one connection to a peer, since it sends no votes and no heartbeats.
  bool is_client = false;
  bool reconnects = true;  // false: the link exits when it loses a connection
  // Gets the reason of each failure to connect, and an empty text with each connection.
  std::function<void(const std::string& failure)> on_attempt = {};
  std::string cluster_name = {};
};

class line {
 public:
  // `options` must outlive it. Only the urgent line of a link writes to the log.
  line(peer_link_actor::pointer self, const link_options& options, bool urgent);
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
  std::shared_ptr<const network_identity> identity() const;
  void greet(caf::actor channel);
  void on_greeting(const greeting& g);
  caf::actor watched() const;
  std::string peer_name() const;
  bool is_logged() const { return urgent_ && !peer_name().empty(); }
  void retry(const std::string& why);

  peer_link_actor::pointer self_;
  const link_options& options_;
  const bool urgent_;
  std::mt19937_64 random_;
  caf::actor channel_;
  peer_actor remote_;
  std::set<std::type_index> unknown_;  // the requests that the peer's version does not have
  bool has_groups_ = false;
  core::backoff backoff_;
  std::string last_failure_;
  bool try_plain_ = false;  // without TLS, for a peer that has none yet
  alarm retry_;
};

}  // namespace troupe
