// The base of a CAF proxy.
#pragma once

#include <utility>

#include "actors/runtime/compat/mail.h"
#include "caf/actor_config.hpp"
#include "caf/actor_proxy.hpp"
#include "caf/actor_system.hpp"
#include "caf/make_actor.hpp"

namespace troupe::compat {

class proxy : public caf::actor_proxy {
 public:
  using actor_proxy::actor_proxy;

  const char* name() const override { return "proxy"; }
  void kill_proxy(context* where, caf::error reason) override { cleanup(std::move(reason), where); }

#if TROUPE_CAF_1
  bool enqueue(caf::mailbox_element_ptr mail, context* where) override {
    forward(std::move(mail->sender), mail->mid, std::move(mail->payload), where);
    return true;
  }
#else
  void enqueue(caf::mailbox_element_ptr mail, context* where) override {
    forward(std::move(mail->sender), mail->mid, mail->move_content_to_message(), where);
  }
#endif

 private:
  virtual void forward(caf::strong_actor_ptr sender, caf::message_id id, caf::message m,
                       context* where) = 0;

#if TROUPE_CAF_1
  void force_close_mailbox() override {}
#endif
};

// For a proxy that counts as an actor of this node.
template <class Proxy, class... Argument>
caf::strong_actor_ptr make_proxy(caf::actor_system& system, Argument... arguments) {
  caf::actor_config config;
  return caf::make_actor<Proxy, caf::strong_actor_ptr>(system.next_actor_id(), system.node(),
                                                       &system, config, std::move(arguments)...);
}

// Ends a proxy of make_proxy when `actor` exits, and does not keep the proxy alive until then.
template <class Handle>
void end_with(const caf::strong_actor_ptr& proxy, const Handle& actor) {
  actor->attach_functor([weak = caf::weak_actor_ptr(proxy.get())](const caf::error& reason) {
    if (const auto running = weak.lock())
      static_cast<caf::actor_proxy*>(running->get())->kill_proxy(nullptr, reason);
  });
}

}  // namespace troupe::compat
