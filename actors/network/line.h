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
//
// If the peer's address is a name that does not lead to it at once, the line also follows the hints
// of address_hints.h, by a second such cycle. That connection passes the same checks. The name has
// the last word: the line dials it until the peer answers there, and moves if that is another
// process.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <random>
#include <set>
#include <string>
#include <typeindex>

#include "actors/core/backoff.h"
#include "actors/core/timing.h"
#include "actors/network/address_hints.h"
#include "actors/network/channel.h"
#include "actors/network/dialer.h"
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
  std::string own_address = {}, listen_host = {};  // the owner's; empty: it gives no hints
  // For the link of a further strand: that of the first. It gets what this one cannot send, and
  // alone writes to the log.
  peer_actor first_link = {};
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
  // One way to reach the peer.
  struct route {
    void close();

    core::backoff backoff;
    alarm next_attempt = {};
    bool is_trying = false;
    size_t way = 0;                  // an index of security::ways_to_connect
    std::string first_failure = {};  // of the way 0, while the others are tried
    caf::actor channel = nullptr;
  };

  void connect();
  void follow_hint();
  void look_for_copies_later();
  void dial(route& by, const endpoint& to, duration timeout);
  std::shared_ptr<const network_identity> identity(const route& by) const;
  void greet(route& by, caf::actor channel);
  std::string objection_to(const route& by, const greeting& g) const;
  void on_greeting(route& by, const greeting& g);
  void use(route& by, const greeting& g);
  caf::actor watched() const;
  std::string peer_name() const;
  bool is_logged() const { return urgent_ && !options_.first_link && !peer_name().empty(); }
  void report(const std::string& why);
  void try_next_way(route& by, const std::string& why);
  void retry(route& by, const std::string& why);
  void try_later(route& by);

  peer_link_actor::pointer self_;
  const link_options& options_;
  const bool urgent_;
  std::mt19937_64 random_;
  route by_name_, by_hint_;
  route* used_ = nullptr;  // by `remote_`
  peer_actor remote_;
  node_id peer_id_;  // these two are as in its greeting
  uint64_t peer_process_ = 0;
  std::set<std::type_index> unknown_;  // the requests that the peer's version does not have
  bool has_groups_ = false;
  std::string last_failure_;
  std::shared_ptr<address_hints> hints_;  // null: the address needs none
  address_hint hint_;                     // the last that was followed
  size_t hints_tried_ = 0;
  copy_detector copies_;
  std::optional<greeting> successor_;  // by name, while the connection by hint is being closed
};

}  // namespace troupe
