// As struct_check.h, with the rules of entities.
#pragma once

#include <concepts>

#include "../programs/struct_check.h"
#include "entity_effects.h"
#include "handle/changes.h"

namespace troupe::mistakes {

TROUPE_MISTAKE(option_of_actors,
               "an entity's `group`, `begin_snapshot` and `begin_digest` are ignored: remove them");
TROUPE_MISTAKE(wrong_response,
               "this handler gets no response: its `Result` must be what the target returns, and "
               "that target must be among the entities");
TROUPE_MISTAKE(ignored_error,
               "the `caf::error` of this handler is ignored: return `caf::expected<void>`");

template <class Target, class Response, class M = typename Response::response_to>
concept responds_with = messages_of<Target>::template has<M>&& std::same_as<
    Response, response<M, typename entity_detail::handler_of<Target, M>::stored_value>>;

// A response needs no list. Its target may be missing from `Es`, as in a test of one entity.
template <class E, class M, class... Es>
void check_entity_handler() {
  if constexpr (requires { requires std::same_as<M, response<typename M::response_to, void>>; })
    return;  // it is refused already
  else if constexpr (codec::is_a<M, unanswered>)
    static_assert(!decltype(tasks_of<E>())::template has<decltype(M::request)>,
                  "a task always gets a response: ask for its `outcome()` there");
  else if constexpr (!codec::is_a<M, response>)
    check_handler<E, M, decltype(messages_of<E>() + timers_of<E>()), entity_effects<E>,
                  const entity_context>();
  else if constexpr (decltype(tasks_of<E>())::template has<typename M::response_to>)
    static_assert(
        std::same_as<M,
                     response<typename M::response_to,
                              typename entity_detail::task_result<typename M::response_to>::type>>,
        "the response to a task must have the type that the task declares as `result`");
  else if constexpr ((messages_of<Es>::template has<typename M::response_to> || ...) &&
                     !(responds_with<Es, M> || ...))
    report<wrong_response, E, M>();
}

// `Es` are all entities of the shard.
template <class E, class... Es, class... Handled>
void check_entity(types<Handled...> /*all*/) {
  check_common_options<E, types<list_entities, read_changes, list_runs>>();
  if constexpr (
      has_group_identity<E> || requires { &E::begin_snapshot; } || requires { &E::begin_digest; })
    report<option_of_actors, E>();
  (check_entity_handler<E, Handled, Es...>(), ...);
}

// For a timer or a response.
template <class E, class M>
void check_event() {
  if constexpr (std::derived_from<typename entity_detail::handler_of<E, M, true>::returned,
                                  caf::error>)
    report<ignored_error, E, M>();
}

}  // namespace troupe::mistakes
