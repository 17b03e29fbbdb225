// Takes a message in its sender's thread, before it gets into the mailbox.
#pragma once

#include <utility>

#include "actors/runtime/compat/mail.h"
#include "caf/local_actor.hpp"
#include "caf/system_messages.hpp"

namespace troupe::compat {

using mail = caf::mailbox_element;

template <class Base>
class intercepting : public Base {
 public:
  using Base::Base;

#if TROUPE_CAF_1
  bool enqueue(caf::mailbox_element_ptr m, context* where) override {
    if (intercept(*m, where)) return true;
    const bool exits = is_exit(*m);
    const bool is_accepted = Base::enqueue(std::move(m), where);
    if (exits) on_exit_enqueued();
    return is_accepted;
  }
#else
  using Base::enqueue;
  void enqueue(caf::mailbox_element_ptr m, context* where) override {
    if (intercept(*m, where)) return;
    const bool exits = is_exit(*m);
    Base::enqueue(std::move(m), where);
    if (exits) on_exit_enqueued();
  }
#endif

 private:
  static bool is_exit(const mail& m) {
    return m.content().match_elements<caf::exit_msg>() &&
           m.content().get_as<caf::exit_msg>(0).reason;
  }

  // Returns whether it has taken the message. Any number of threads call it at once.
  virtual bool intercept(const mail& m, context* where) = 0;
  // An exit message is in the mailbox, so any message that is not intercepted from now on is behind
  // it. Runs in the sender's thread.
  virtual void on_exit_enqueued() = 0;
};

// Stands in for the promise of an intercepted message: CAF 1.x makes one only in a handler. It
// keeps the receiver alive, and sends nothing if it is dropped.
class requester {
 public:
  requester(caf::local_actor& receiver, const mail& m)
      : receiver_(receiver.ctrl()),
        sender_(m.sender),
#if !TROUPE_CAF_1
        stages_(m.stages),
#endif
        id_(m.mid) {
  }

  const caf::strong_actor_ptr& sender() const { return sender_; }

  // Call one of these two, once. The first is only for the receiver's thread.
  void respond(caf::message response) {
    respond_in(static_cast<caf::local_actor*>(receiver_->get())->context(), std::move(response));
  }
  // A plain message gets no empty response, as from a handler that returns nothing.
  void respond_in(context* where, caf::message response) {
    if (id_.is_async() && response.empty()) return;
#if !TROUPE_CAF_1
    if (!stages_.empty()) {
      const auto next = std::move(stages_.back());
      stages_.pop_back();
      return next->enqueue(
          caf::make_mailbox_element(sender_, id_, std::move(stages_), std::move(response)), where);
    }
#endif
    if (sender_)
      enqueue(sender_, std::move(receiver_), id_.response_id(), std::move(response), where);
  }

 private:
  caf::strong_actor_ptr receiver_, sender_;
#if !TROUPE_CAF_1
  mail::forwarding_stack stages_;  // of composed actors
#endif
  caf::message_id id_;
};

}  // namespace troupe::compat
