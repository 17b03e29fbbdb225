// The gateway actor: serves Redis clients, all of them by one CAF broker.
//
//   sockets ══► client ──actions──► requests ──propose, read──► server
//   sockets ◄══ client ◄──replies── requests ◄────outcome────── server
//
// Events come in rounds: what CAF's loop found at once. After each round all clients together send
// the node few messages (requests.h).
//
// A client holds a bounded number of bytes: beyond the bound, its socket is not read until answers
// were sent. The answers of all clients together are bounded too
// (tools/node/gateway/connection/budget.h). A client that reads none of its answers for the time of
// `deadline`, while others wait for that budget, is disconnected. So is one that does not finish
// its TLS handshake in that time.
#pragma once

#include <memory>
#include <string>

#include "absl/container/flat_hash_map.h"
#include "absl/status/statusor.h"
#include "actors/network/dialer.h"
#include "actors/network/encryption.h"
#include "actors/network/refusals.h"
#include "actors/raft.h"
#include "actors/runtime/compat/actor.h"
#include "actors/runtime/compat/broker.h"
#include "tools/node/gateway/about_node.h"
#include "tools/node/gateway/apply_barrier.h"
#include "tools/node/gateway/client.h"
#include "tools/node/gateway/connection/invalidations.h"
#include "tools/node/gateway/connection/subscriptions.h"
#include "tools/node/gateway/lag_monitor.h"
#include "tools/node/gateway/leader_monitor.h"
#include "tools/node/gateway/rdb_transfer.h"
#include "tools/node/gateway/requests.h"
#include "tools/node/gateway/traffic.h"
#include "tools/node/gateway/users_file.h"
#include "tools/node/gateway/waiting.h"

namespace troupe::tools {

struct gateway_options {
  endpoint at;
  std::string machine;                // where the node keeps the state, for STATUS
  std::shared_ptr<users_file> users;  // null: every client may do everything
  troupe::security security;          // of the connections
  // While a client needs no password, only those of this machine are served.
  bool protected_mode = true;
  size_t max_connections = 20000;
  duration deadline = std::chrono::seconds(10);  // after it, a write's outcome is unknown
  retry_options retries;
  duration heartbeat_interval{0};  // for so long a healthy leader may not hear its followers
  duration failover_time{0};  // subscribers and blocked clients wait at least so long for a leader
  bool lease_reads = false;   // a read without READ is one under the lease
  std::vector<std::string> master_names = {"mymaster"};  // for clients of a Sentinel; at least one
  size_t answer_bytes = 128 << 20;                 // of all connections, requested or not yet sent
  std::shared_ptr<kv::invitations> invited;        // the machine's; null: BLPOP finds nothing later
  std::shared_ptr<const kv::memory_gauge> memory;  // the machine's; null: it has no limits
  std::shared_ptr<shown_traffic> traffic;          // gets the traffic ten times in `deadline`
  kv::services machine_services;
  rdb_transfer::exporter export_rdb;                // empty: SYNC is refused
  std::function<redis::time_offset()> time_offset;  // serve_redis sets it to the node's
  // The node's config has to advertise these two (advertisement.h).
  uint16_t sentinel_port = 0;          // at the host of `at`; 0: there is none
  bool followers_as_replicas = false;  // INFO and HELLO say master only at the leader
};

class gateway final : public compat::actor_base<compat::broker> {
 public:
  gateway(caf::actor_config& config, gateway_options o, server_actor server, node_id node,
          std::vector<caf::io::doorman_ptr> doors,
          std::vector<caf::io::doorman_ptr> sentinel_doors = {});

  const char* name() const override { return "redis_gateway"; }
  caf::behavior make_behavior() override;
  void on_exit() override;

 private:
  // What the clients of one port share. Those of the Sentinel port have the same commands for
  // channels and tracking, but hear nothing of the cluster.
  struct port_state {
    const std::shared_ptr<redis::commons> shared;
    redis::subscriptions subscriptions;
    redis::invalidations invalidations{shared};
  };

  static port_state make_sentinel_port(node_id node);
  port_state& state_of(port_kind at);
  void accept(caf::io::connection_handle socket, port_kind at);
  void on_news();
  void on_tracked_write(const outcome& o, std::function<void()> reply);
  bool has_listeners() const;
  void dismiss_listeners();
  void announce(port_kind at, const sentinel_events::event& e);
  void on_data(caf::io::new_data_msg& m);
  void on_lost(caf::io::connection_handle socket);
  void on_invited(uint64_t who);
  void ask_about_node(const std::shared_ptr<client>& who, const redis::action& a);
  void on_admin(const std::shared_ptr<client>& who, const redis::action& a);
  std::string kill(client& sender, kv::words options);
  std::string unblock(kv::words options);
  void touch(client& c);
  void on_round();
  void look();
  void look_later();
  const traffic& count_traffic();
  std::string list_clients(uint64_t id);
  void drain();
  void remove(caf::io::connection_handle socket);

  // Calls `use` with the client, if it is still there.
  template <class Use>
  void with(caf::io::connection_handle socket, Use use);

  const gateway_options options_;
  const server_actor server_;
  const node_id node_;
  std::vector<caf::io::doorman_ptr> doors_, sentinel_doors_;
  std::shared_ptr<redis::budget> answers_;
  const std::shared_ptr<redis::commons> shared_;
  waiting waiting_;
  about_node about_;
  requests requests_;
  port_state client_port_, sentinel_port_;
  leader_monitor leader_;
  lag_monitor lag_;
  apply_barrier applied_{this, server_};
  rdb_transfer transfer_{options_.export_rdb};
  absl::flat_hash_map<int64_t, std::shared_ptr<client>> clients_;  // by their sockets
  std::vector<std::shared_ptr<client>> touched_;                   // in this round
  const std::shared_ptr<traffic> seen_ = std::make_shared<traffic>();
  refusals refusals_{"a Redis client"};
  bool draining_ = false;
  bool has_tracked_write_ = false;  // among the replies of this round
  // Clients that hung up may outlive this object until the node has answered them.
  std::shared_ptr<void> alive_ = std::make_shared<char>();
};

// Serves until the node ends or drain() is called.
absl::StatusOr<caf::actor> serve_redis(caf::actor_system& system, const raft& node,
                                       gateway_options options);

// Stops taking connections and commands, answers the commands that were read, and closes the
// connections. Returns when that is done or when `patience` is over.
void drain(caf::actor_system& system, const caf::actor& gateway, duration patience);

}  // namespace troupe::tools
