// How many groups share the links and one port.
//
//   replicator ─► group's proxy ─► peer_link ══► router ─► the group's server
//
// Both ends are CAF proxies, which pass a message on in its sender's thread.
#pragma once

#include <array>
#include <memory>
#include <mutex>
#include <string_view>
#include <utility>

#include "absl/container/flat_hash_map.h"
#include "actors/hosts/cluster_identity.h"
#include "actors/protocol/messages/interfaces.h"
#include "actors/runtime/compat/proxy.h"

namespace troupe {

group_id id_of_group(std::string_view name);
// Goes into the group's first batch, so that groups with the same members have different cluster
// ids.
uint64_t identity_of_group(std::string_view name, uint64_t generation);

// A handle that makes each request one for `group`, unless that is 0, and passes it to `host`. It
// holds `keep` for as long as it lives. With `cluster`, only a host of that cluster takes writes,
// reads and orders.
peer_actor addressed_to(group_id group, const peer_actor& host, std::shared_ptr<void> keep = {},
                        std::shared_ptr<const cluster_identity> cluster = {});

// Stands for a host where a plain node has its server. Thread safe.
class router final : public compat::proxy {
 public:
  static server_actor make(caf::actor_system& system,
                           std::shared_ptr<const cluster_identity> cluster);
  static router& of(const server_actor& handle);

  router(caf::actor_config& config, std::shared_ptr<const cluster_identity> cluster)
      : proxy(config), cluster_(std::move(cluster)) {}

  // The receivers of pulses, and of the host's other commands.
  void open(const caf::strong_actor_ptr& coordinator, const caf::strong_actor_ptr& registry);
  // Null: there is none any more.
  void set_server(group_id group, const server_actor& server);
  // Tells those who monitor the host that it has stopped.
  void close();

 private:
  // Some of the groups. All strands look for servers, and must not wait for each other.
  struct stripe {
    std::mutex mutex;
    absl::flat_hash_map<uint64_t, caf::strong_actor_ptr> servers;
  };

  stripe& stripe_of(group_id group) { return stripes_[group.value % stripes_.size()]; }
  void forward(caf::strong_actor_ptr sender, caf::message_id id, caf::message m,
               compat::context* where) override;
  template <class Request>
  caf::strong_actor_ptr receiver_of(const Request& m);

  const std::shared_ptr<const cluster_identity> cluster_;
  std::array<stripe, 64> stripes_;
  std::mutex mutex_;
  caf::strong_actor_ptr coordinator_, registry_;
};

}  // namespace troupe
