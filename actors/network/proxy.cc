#include "actors/network/proxy.h"

#include <utility>

#include "caf/actor_cast.hpp"
#include "caf/actor_config.hpp"
#include "caf/mailbox_element.hpp"
#include "caf/make_actor.hpp"
#include "caf/sec.hpp"

namespace troupe {

caf::strong_actor_ptr proxy::make(caf::actor_system& system, caf::actor_addr channel,
                                  const caf::node_id& node, caf::actor_id id) {
  caf::actor_config config;
  return caf::make_actor<proxy, caf::strong_actor_ptr>(id, node, &system, config,
                                                       std::move(channel));
}

void proxy::disconnect(const caf::strong_actor_ptr& proxy, caf::execution_unit* context) {
  if (!proxy) return;
  static_cast<troupe::proxy*>(proxy->get())
      ->kill_proxy(context, caf::exit_reason::remote_link_unreachable);
}

proxy::proxy(caf::actor_config& config, caf::actor_addr channel)
    : actor_proxy(config), channel_(std::move(channel)) {}

// The other side learns only of actors that wait for its response.
void proxy::enqueue(caf::mailbox_element_ptr mail, caf::execution_unit* context) {
  const auto asker = mail->mid.is_request() ? std::move(mail->sender) : nullptr;
  const auto request = asker ? mail->mid : caf::make_message_id();
  if (const auto channel = caf::actor_cast<caf::strong_actor_ptr>(channel_)) {
    outgoing m{{asker ? asker->id() : 0, id(), mail->mid, mail->move_content_to_message()}};
    channel->enqueue(caf::make_mailbox_element(asker, request, {}, std::move(m)), context);
  } else if (asker) {
    asker->enqueue(nullptr, request.response_id(),
                   caf::make_message(make_error(caf::sec::request_receiver_down)), context);
  }
}

void proxy::kill_proxy(caf::execution_unit* context, caf::error reason) {
  cleanup(std::move(reason), context);
}

}  // namespace troupe
