// What CAF has no message for: whether an actor is busy, and a timeout that is set after a request.
#pragma once

#include <chrono>
#include <cstdint>

#include "actors/runtime/compat/version.h"
#include "caf/actor.hpp"
#include "caf/blocking_actor.hpp"
#include "caf/scheduled_actor.hpp"

namespace troupe::compat {

enum class mailbox_state : uint8_t {
  unknown,  // of a proxy or a pool
  waiting,  // the actor has looked at all its messages
  busy,
  closed,
};

// Any thread may ask, since both facts are one atomic of the mailbox.
inline mailbox_state state_of_mailbox(const caf::actor& actor) {
  const auto state_of = [](auto& mailbox) {
    if (mailbox.closed()) return mailbox_state::closed;
    return mailbox.blocked() ? mailbox_state::waiting : mailbox_state::busy;
  };
  auto* any = caf::actor_cast<caf::abstract_actor*>(actor);
  if (auto* scheduled = dynamic_cast<caf::scheduled_actor*>(any))
    return state_of(scheduled->mailbox());
  if (auto* blocking = dynamic_cast<caf::blocking_actor*>(any))
    return state_of(blocking->mailbox());
  return mailbox_state::unknown;
}

// Only `self` may call it.
inline void time_out_request(caf::local_actor* self, caf::message_id request,
                             std::chrono::seconds after) {
#if TROUPE_CAF_1
  static_cast<void>(self->request_response_timeout(after, request));
#else
  self->request_response_timeout(caf::duration(after), request);
#endif
}

}  // namespace troupe::compat
