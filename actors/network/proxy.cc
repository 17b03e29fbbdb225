#include "actors/network/proxy.h"

#include <algorithm>
#include <utility>

#include "caf/actor_cast.hpp"
#include "caf/actor_config.hpp"
#include "caf/make_actor.hpp"
#include "caf/sec.hpp"

namespace troupe {

caf::strong_actor_ptr proxy::make(caf::actor_system& system, caf::actor_addr channel,
                                  const caf::node_id& node, caf::actor_id id) {
  caf::actor_config config;
  return caf::make_actor<proxy, caf::strong_actor_ptr>(id, node, &system, config,
                                                       std::move(channel));
}

caf::node_id proxy::node_of(const basp::node_name& name) {
  caf::node_id::default_data::host_id_type host;
  std::copy_n(name.begin(), host.size(), host.begin());
  return caf::make_node_id(1, host);
}

void proxy::disconnect(const caf::strong_actor_ptr& proxy, compat::context* context) {
  if (!proxy) return;
  static_cast<troupe::proxy*>(proxy->get())
      ->kill_proxy(context, caf::exit_reason::remote_link_unreachable);
}

proxy::proxy(caf::actor_config& config, caf::actor_addr channel)
    : compat::proxy(config), channel_(std::move(channel)) {}

// The other side learns only of actors that wait for its response.
void proxy::forward(caf::strong_actor_ptr sender, caf::message_id mid, caf::message content,
                    compat::context* context) {
  const auto asker = mid.is_request() ? std::move(sender) : nullptr;
  const auto request = asker ? mid : caf::make_message_id();
  if (const auto channel = caf::actor_cast<caf::strong_actor_ptr>(channel_))
    compat::enqueue(channel, asker, request,
                    outgoing{{asker ? asker->id() : 0, id(), mid, std::move(content)}}, context);
  else if (asker)
    compat::enqueue(asker, nullptr, request.response_id(),
                    caf::error(caf::sec::request_receiver_down), context);
}

}  // namespace troupe
