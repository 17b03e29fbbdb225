// What a replicated struct may declare besides its `messages`, with the defaults.
#pragma once

#include <chrono>
#include <concepts>
#include <optional>
#include <string>
#include <type_traits>
#include <variant>

#include "../../../proto/ids.h"
#include "../../types/reflection_hooks.h"
#include "../../types/type_list.h"
#include "client.h"

namespace troupe {

template <class T>
concept lists_messages = requires {
  typename T::messages;
};
template <class T>
concept has_found_messages = !lists_messages<T> && lists_messages<reflection_hooks::lists<T>>;
template <class T>
using messages_of =
    typename std::conditional_t<has_found_messages<T>, reflection_hooks::lists<T>, T>::messages;

template <class T>
constexpr auto timers_of() {
  if constexpr (requires { typename T::timers; })
    return typename T::timers();
  else if constexpr (requires { typename reflection_hooks::lists<T>::timers; })
    return typename reflection_hooks::lists<T>::timers();
  else
    return types<>();
}
template <class T>
constexpr auto outputs_of() {
  if constexpr (requires { typename T::outputs; })
    return typename T::outputs();
  else
    return types<>();
}

// Older programs may use the names `responses` and `notices` for other members, so these count only
// if they are a `types<...>`.
template <class T>
inline constexpr bool is_type_list = false;
template <class... Ts>
inline constexpr bool is_type_list<types<Ts...>> = true;

template <class T>
constexpr auto responses_of() {
  if constexpr (requires { requires is_type_list<typename T::responses>; })
    return typename T::responses();
  else
    return types<>();
}

// The types that the cluster is to stop taking, so that a later program can drop them.
template <class T>
constexpr auto retired_of() {
  if constexpr (requires { requires is_type_list<typename T::retired>; })
    return typename T::retired();
  else
    return types<>();
}

template <class T>
constexpr auto tasks_of() {
  if constexpr (requires { typename reflection_hooks::task_list<T>::tasks; })
    return typename reflection_hooks::task_list<T>::tasks();
  else if constexpr (requires { requires is_type_list<typename T::tasks>; })
    return typename T::tasks();
  else
    return types<>();
}

// Those of its `messages` that the API port serves.
template <class T>
constexpr auto public_messages_of() {
  if constexpr (requires { typename reflection_hooks::lists<T>::public_messages; })
    return typename reflection_hooks::lists<T>::public_messages();
  else if constexpr (requires { requires is_type_list<typename T::public_messages>; })
    return typename T::public_messages();
  else
    return types<>();
}

// Of a public message: its JSON may have further fields, at any depth.
template <class M>
concept takes_unknown_fields = std::is_pointer_v<decltype(&M::ignores_unknown_fields)> && requires {
  requires M::ignores_unknown_fields;
};

// The results of its public messages have dates and durations as text.
template <class T>
concept has_times_as_text = std::is_pointer_v<decltype(&T::times_as_text)> && requires {
  requires T::times_as_text;
};

// The receiver gets `(life, id, output)` in place of `(id, output)`.
template <class T>
concept has_life_in_outputs = requires {
  requires T::outputs_have_life;
};

// The receiver gets the name of the group first, as a std::string.
template <class T>
concept has_group_in_outputs = requires {
  requires T::outputs_have_group;
};

// A struct learns which group it is by a member `troupe::group_identity group`. The member is no
// part of the state, so `inspect` leaves it out.
struct group_identity {
  using troupe_not_stored = void;

  std::string name;  // empty on a plain node
};
template <class T>
concept has_group_identity = std::same_as<decltype(T::group), group_identity>;

// Only a struct that declares `notices` is told who has sent a request.
template <class T>
concept has_clients = requires {
  requires is_type_list<typename T::notices>;
};
template <class T>
constexpr auto notices_of() {
  if constexpr (has_clients<T>)
    return typename T::notices();
  else
    return types<>();
}

template <class T>
constexpr duration client_timeout_of() {
  if constexpr (requires { T::client_timeout; }) {
    static_assert(T::client_timeout >= std::chrono::milliseconds(100) &&
                      T::client_timeout <= std::chrono::hours(24),
                  "client_timeout must be between 100 ms and 24 hours");
    return T::client_timeout;
  }
  return std::chrono::seconds(10);
}

template <class T>
constexpr std::chrono::milliseconds idempotency_window_of() {
  if constexpr (requires {
                  requires std::is_pointer_v<decltype(&T::idempotency_window)>;
                  std::chrono::milliseconds(T::idempotency_window);
                })
    return T::idempotency_window;
  return std::chrono::minutes(10);
}

template <class T>
class effects;
template <class T>
concept monitors_clients = has_clients<T> &&(
    requires(T& state, const client_down& m) { state.on(m); } ||
    requires(T & state, const client_down& m, effects<T>& fx) { state.on(m, fx); });

// The messages that have a handler, and that no client sends.
template <class T>
using own_messages_of =
    decltype(timers_of<T>() + responses_of<T>() +
             std::conditional_t<monitors_clients<T>, types<client_down>, types<>>());

}  // namespace troupe
