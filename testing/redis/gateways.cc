#include "testing/redis/gateways.h"

#include "tools/node/gateway/gateway.h"
#include "tools/node/kv/engine/context.h"

namespace troupe::sim {
namespace {

// After it a write's outcome is unknown to the gateway.
constexpr auto deadline = std::chrono::seconds(2);

}  // namespace

gateways::door gateways::connect(node_id to, connection::listener told) {
  if (!nodes_.is_up(to)) return {};
  const endpoint node{to, net_.current(to).incarnation};
  const auto port = static_cast<uint16_t>(to.value);
  if (served_[to] != node.incarnation) {
    tools::gateway_options o;
    o.at.port = port;
    o.protected_mode = false;  // the simulated clients are not on loopback
    o.deadline = deadline + slow_;
    o.retries = {retries_, to.value << 32 | node.incarnation};
    o.invited = invited_.at(to).invited;
    o.memory = invited_.at(to).gauge;
    o.machine_services.feed = invited_.at(to).feed;
    if (tools::serve_redis(time_.system(), nodes_.handle_of(to), o).ok())
      served_[to] = node.incarnation;
    return {};  // it begins with its first message
  }
  return {node, connections::of(time_.system()).connect(port, std::move(told))};
}

}  // namespace troupe::sim
