// Gives a client that sends `propose` or `read` as a plain message an outcome, also when the actor
// exits before it takes the message, or has exited. CAF does that only for requests.
#pragma once

#include <utility>

#include "actors/messages/errors.h"
#include "caf/mailbox_element.hpp"

namespace troupe {

// Returns `mail`, or for such a message a wrapper that answers with `refusal` unless somebody
// answers or delegates it.
caf::mailbox_element_ptr always_answered(caf::mailbox_element_ptr mail, raft_errc refusal);

// `Base` is the CAF class of an actor that takes both messages.
template <class Base, raft_errc Refusal>
class answering : public Base {
 public:
  using Base::Base;
  using Base::enqueue;

  void enqueue(caf::mailbox_element_ptr mail, caf::execution_unit* context) override {
    Base::enqueue(always_answered(std::move(mail), Refusal), context);
  }
};

}  // namespace troupe
