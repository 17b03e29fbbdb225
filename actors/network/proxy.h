// The CAF proxy of an actor at the other end of a channel.
#pragma once

#include "actors/network/basp.h"
#include "actors/protocol/messages/interfaces.h"
#include "actors/runtime/compat/proxy.h"
#include "caf/actor_addr.hpp"

namespace troupe {

// What a proxy sends to its channel. A request keeps its sender and id, so CAF answers it with an
// error when the channel has ended.
struct outgoing {
  basp::envelope message;
};

class proxy final : public compat::proxy {
 public:
  // CAF compares handles by node and id, so each channel has a node of its own.
  static caf::strong_actor_ptr make(caf::actor_system& system, caf::actor_addr channel,
                                    const caf::node_id& node, caf::actor_id id);
  static caf::node_id node_of(const basp::node_name& name);
  // Tells those who monitor the proxy that its connection is lost.
  static void disconnect(const caf::strong_actor_ptr& proxy, compat::context* context);

  proxy(caf::actor_config& config, caf::actor_addr channel);

 private:
  void forward(caf::strong_actor_ptr sender, caf::message_id mid, caf::message content,
               compat::context* context) override;

  const caf::actor_addr channel_;
};

}  // namespace troupe
