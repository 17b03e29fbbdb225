// The base of a CAF proxy.
#pragma once

#include <utility>

#include "actors/compat/mail.h"
#include "caf/actor_proxy.hpp"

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

}  // namespace troupe::compat
