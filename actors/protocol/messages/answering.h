// Gives a client that sends `propose` or `read` as a plain message an outcome, also when the actor
// exits before it takes the message, or has exited. CAF does that only for requests.
#pragma once

#include "actors/protocol/messages/errors.h"
#include "actors/runtime/compat/actor.h"

namespace troupe {

// Null for any other message.
compat::refusal refusal_of_call(const compat::content& message, raft_errc code);

template <raft_errc Code>
compat::refusal refuse_call(const compat::content& message) {
  return refusal_of_call(message, Code);
}

// `Base` is the CAF class of an actor that takes both messages.
template <class Base, raft_errc Refusal>
using answering = compat::answering<Base, refuse_call<Refusal>>;

}  // namespace troupe
