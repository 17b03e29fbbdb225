// A way back to the sender of a message, which any actor can use.
//
// CAF's response promise answers through the actor that made it, and not at all when that actor
// ends first. With a route any actor can answer: the leader takes it from a proposal and passes it
// to the state machine with the committed batch, and the state machine answers. A route that is
// dropped answers by itself: in an actor that ends, in a message that nobody takes any more, or in
// the handler of a reply that never came. The last copy then delivers the answer that was given for
// this case.
#pragma once

#include <memory>
#include <type_traits>

#include <caf/actor_cast.hpp>

#include "../../runtime/compat/mail.h"

namespace troupe {

// All copies are one route, which delivers one answer. One thread at a time may use it.
class route {
 public:
  // Has no receiver.
  route() = default;

  // To the sender of the message that `self` handles right now; its handler returns a `delegated`.
  // `dropped`, a reply, a caf::error or its code, is the answer when nobody gives another one.
  template <class Self, class Reply>
  static route of_current(Self* self, Reply dropped) {
    // Not by way of a promise: CAF 1.x answers one that is dropped with an error.
    auto* mail = self->current_mailbox_element();
    route r;
    if (mail != nullptr && !mail->mid.is_response() && !mail->mid.is_answered())
      r.way_ =
          std::make_shared<way_of<Reply>>(std::move(mail->sender), mail->mid, std::move(dropped));
    return r;
  }

  // Answers a request with its response, and a plain message with a plain message. At most once.
  template <class Self, class T>
  void deliver(Self* self, T&& answer) const {
    if (!way_ || !way_->to) return;
    compat::enqueue(way_->to, self->ctrl(), way_->id.response_id(), std::forward<T>(answer),
                    self->context());
    way_->to = nullptr;
  }

  // The same from no actor, in the thread of `where`.
  template <class T>
  void deliver_in(compat::context* where, T&& answer) const {
    if (way_) way_->say(where, std::forward<T>(answer));
  }

  // The same, for an actor that ends. Its last handle may be gone, and CAF would destroy it twice
  // if it became the sender of a message.
  template <class T>
  void deliver_at_end(T&& answer) const {
    deliver_in(nullptr, std::forward<T>(answer));
  }

  // Sends a plain message before the answer.
  template <class Self, class T>
  void tell(Self* self, T&& news) const {
    if (!way_ || !way_->to) return;
    compat::enqueue(way_->to, self->ctrl(), caf::make_message_id(), std::forward<T>(news),
                    self->context());
  }

 private:
  struct way {
    way(caf::strong_actor_ptr t, caf::message_id i) : to(std::move(t)), id(i) {}

    template <class T>
    void say(compat::context* where, T&& answer) {
      if (!to) return;
      compat::enqueue(to, nullptr, id.response_id(), std::forward<T>(answer), where);
      to = nullptr;
    }

    caf::strong_actor_ptr to;  // null when the route was answered
    caf::message_id id;
  };
  template <class Reply>
  struct way_of : way {
    way_of(caf::strong_actor_ptr t, caf::message_id i, Reply d)
        : way(std::move(t), i), dropped(std::move(d)) {}
    ~way_of() {
      if (!this->to) return;
      if constexpr (std::is_enum_v<Reply>)
        this->say(nullptr, make_error(dropped));
      else
        this->say(nullptr, std::move(dropped));
    }

    Reply dropped;
  };

  std::shared_ptr<way> way_;
};

}  // namespace troupe
