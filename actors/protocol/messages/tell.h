// Sends a message to an actor whose handle is known, but not its type.
#pragma once

#include <utility>

#include "actors/runtime/compat/mail.h"

namespace troupe {

// Does nothing when `whom` is empty. There is no answer.
template <class Self, class Message>
void tell(Self* self, const caf::strong_actor_ptr& whom, Message&& m) {
  if (whom)
    compat::enqueue(whom, self->ctrl(), caf::make_message_id(), std::forward<Message>(m),
                    self->context());
}

}  // namespace troupe
