// Messages below CAF's `send` and `request`.
#pragma once

#include <utility>

#include <caf/actor.hpp>
#include <caf/actor_control_block.hpp>
#include <caf/mailbox_element.hpp>
#include <caf/message.hpp>
#include <caf/message_id.hpp>
#include <caf/response_promise.hpp>
#include <caf/result.hpp>
#include <caf/sec.hpp>

#include "version.h"

namespace troupe::compat {

#if TROUPE_CAF_1
using context = caf::scheduler;  // what runs an actor
using content = caf::message;    // of a mailbox element
#else
using context = caf::execution_unit;
using content = caf::type_erased_tuple;
#endif

// `m` must not be empty.
inline const content& content_of(const caf::message& m) {
#if TROUPE_CAF_1
  return m;
#else
  return m.content();
#endif
}

// `value` may be a caf::message.
template <class T>
void enqueue(const caf::strong_actor_ptr& receiver, caf::strong_actor_ptr sender,
             caf::message_id id, T&& value, context* where) {
#if TROUPE_CAF_1
  receiver->enqueue(caf::make_mailbox_element(std::move(sender), id, std::forward<T>(value)),
                    where);
#else
  receiver->enqueue(caf::make_mailbox_element(std::move(sender), id, {}, std::forward<T>(value)),
                    where);
#endif
}

// The sender gets no answer at all, as when CAF 0.17 drops a promise.
template <class Promise>
void abandon([[maybe_unused]] Promise& promise) {
#if TROUPE_CAF_1
  promise.delegate(caf::actor(), caf::tick_atom_v);
#endif
}

// `take(content)` gets the messages that the behavior has no handler for. It returns whether it
// has taken a promise for the message; if not, the sender gets an error.
template <class Self, class Take>
void set_default_handler(Self* self, Take take) {
#if TROUPE_CAF_1
  self->set_default_handler([take](caf::message& m) -> caf::skippable_result {
    if (take(m)) return caf::delegated<caf::message>();
    return caf::error(caf::sec::unexpected_message);
  });
#else
  self->set_default_handler(
      [take](caf::scheduled_actor*, caf::message_view& m) -> caf::result<caf::message> {
        if (take(m.content())) return caf::delegated<caf::message>();
        return caf::sec::unexpected_message;
      });
#endif
}

}  // namespace troupe::compat
