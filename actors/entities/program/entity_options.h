// What only an entity declares or receives, and a replicated actor does not.
#pragma once

#include <concepts>
#include <cstdint>

#include "../../programs/description/response.h"
#include "../../programs/description/struct_options.h"

namespace troupe {

// `using retired = troupe::whole_type;` retires a type of entity, and erases all its entities.
struct whole_type {};
template <class T>
concept is_retired_type = std::same_as<typename T::retired, whole_type>;

// What an entity gets in place of a response if it can learn neither the result of its call nor a
// refusal. So an entity's response to a call has a result or is a refusal.
template <class Request>
struct unanswered {
  uint64_t id = 0;
  Request request{};
  call_outcome outcome = call_outcome::unknown;  // never `refused`
  bool is_for_earlier_entity = false;            // as in a response
};

namespace entity_detail {

template <class E>
concept is_workflow = requires {
  typename E::workflow_input;
};

template <class W>
concept has_progress = requires {
  typename W::progress_type;
};

template <class W>
constexpr auto messages_of_workflow() {
  if constexpr (requires { requires is_type_list<typename W::messages>; })
    return typename W::messages();
  else if constexpr (has_found_messages<W>)
    return messages_of<W>();
  else
    return types<>();
}

}  // namespace entity_detail
}  // namespace troupe
