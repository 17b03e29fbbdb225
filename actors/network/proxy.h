// The CAF proxy of an actor at the other end of a channel.
#pragma once

#include "actors/messages/interfaces.h"
#include "actors/network/basp.h"
#include "caf/actor_addr.hpp"
#include "caf/actor_proxy.hpp"

namespace troupe {

// What a proxy sends to its channel. A request keeps its sender and id, so CAF answers it with an
// error when the channel has ended.
struct outgoing {
  basp::envelope message;
};

class proxy final : public caf::actor_proxy {
 public:
  static caf::strong_actor_ptr make(caf::actor_system& system, caf::actor_addr channel,
                                    const caf::node_id& node, caf::actor_id id);
  // Tells those who monitor the proxy that its connection is lost.
  static void disconnect(const caf::strong_actor_ptr& proxy, caf::execution_unit* context);

  proxy(caf::actor_config& config, caf::actor_addr channel);

  void enqueue(caf::mailbox_element_ptr mail, caf::execution_unit* context) override;
  void kill_proxy(caf::execution_unit* context, caf::error reason) override;

 private:
  const caf::actor_addr channel_;
};

}  // namespace troupe
