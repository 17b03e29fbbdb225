// Refuses the members of a program's struct that are meant for Troupe, and that it
// ignores: options with a wrong name or signature, and handlers that no list names.
#pragma once

#include <concepts>
#include <cstdint>
#include <type_traits>

#include "../types/aggregate.h"
#include "../types/compiler_notes.h"
#include "../types/mistakes.h"
#include "handler.h"

namespace troupe::mistakes {

TROUPE_MISTAKE(misnamed_versions,
               "this struct's version is ignored: declare `static constexpr troupe::version_range "
               "versions`, or rename the member");
TROUPE_MISTAKE(ignored_migrate,
               "`migrate` never runs: declare it as `void migrate(uint64_t to)`, or rename it");
TROUPE_MISTAKE(ignored_retired, "`retired` is ignored: declare it as a `troupe::types<...>`");
TROUPE_MISTAKE(unlisted_public, "this public message is not served: name it in `messages` too");
TROUPE_MISTAKE(ignored_snapshots,
               "this struct's own snapshots are not used: declare `begin_snapshot()` without "
               "parameters, or remove `restore`");
TROUPE_MISTAKE(ignored_digest, "`begin_digest` never runs: declare it without parameters");
TROUPE_MISTAKE(misnamed_group,
               "this struct's `group_identity` stays empty: name the member `group`");
TROUPE_MISTAKE(unlisted_handler,
               "this handler gets no message: name its type in `messages`, `timers` or "
               "`responses` (`client_down` needs `notices`), or make it private");

// -- options --

template <class T>
concept names_migrate = std::is_member_function_pointer_v<decltype(&T::migrate)> ||
    requires(T& state) {
  state.migrate();
};

// A number that is called `version` may be the program's own, unless there is a `migrate` too.
template <class T>
concept means_versions = std::convertible_to<decltype(T::version), version_range> ||
                         (std::is_pointer_v<decltype(&T::version)>&& names_migrate<T>) ||
                         requires(T& state) {
  { state.version() } -> std::same_as<version_range>;
}
|| requires(T& state) {
  { state.supported_versions() } -> std::same_as<version_range>;
};

template <class T, class Others, class... Public>
void check_public(types<Public...> /*all*/) {
  (
      [] {
        if constexpr (!messages_of<T>::template has<Public> && !Others::template has<Public>)
          report<unlisted_public, T, Public>();
      }(),
      ...);
}

// Those that any kind of struct may have. `Others` may be public without a handler.
template <class T, class Others = types<>>
void check_common_options() {
  constexpr bool has_versions = requires { T::versions; };
  if constexpr (!has_versions && means_versions<T>) report<misnamed_versions, T>();
  if constexpr (!requires(T & state, uint64_t to) { state.migrate(to); } &&
                ((has_versions && names_migrate<T>) || requires(T & state) { state.migrate(); }))
    report<ignored_migrate, T>();
  if constexpr (requires { requires messages_of<T>::template has<typename T::retired>; })
    report<ignored_retired, T>();
  check_public<T, Others>(public_messages_of<T>());
}

template <class T>
void check_actor_options() {
  check_common_options<T>();
  if constexpr (!takes_own_snapshots<T> &&
                requires { static_cast<absl::Status (T::*)(snapshot_source&)>(&T::restore); })
    report<ignored_snapshots, T>();
  if constexpr (
      !requires(T & state) { state.begin_digest(); } && requires { &T::begin_digest; })
    report<ignored_digest, T>();
  if constexpr (!has_group_identity<T> && codec::aggregate::count<T, types<group_identity>>() != 0)
    report<misnamed_group, T>();
}

// -- handlers --

// Converts to nothing, but notes the type that each `on` of `T` asks for.
template <class T>
struct any_message {
  template <class M>
  // NOLINTNEXTLINE(google-explicit-constructor): only for overload resolution
  requires(!compiler_notes::add<any_message, std::remove_cv_t<M>>) operator M() const;
};

// These deduce nothing from overloads among which is a template.
template <class Parameter, class R, class T, class... Rest>
void deduce(R (T::*handler)(Parameter, Rest...));
template <class Parameter, class R, class T, class... Rest>
void deduce(R (T::*handler)(Parameter, Rest...) const);
template <class T, class M>
concept has_no_template = requires {
  deduce<const M&>(&T::on);
}
|| requires { deduce<M>(&T::on); };

// The first parameters of all `on` of `T`. There are none if one is a template, which might not
// compile for any_message.
template <class T, class... Ms>
auto handled_by(types<Ms...> /*listed*/) {
  if constexpr (requires { requires(has_no_template<T, Ms> || ...); }) {
    [[maybe_unused]] constexpr bool takes_any = requires(T & state, any_message<T> m) {
      state.on(m);
    }
    || requires(T & state, any_message<T> m, any_message<void> fx) { state.on(m, fx); };
  }
  return compiler_notes::all<any_message<T>>();
}

template <class M, class... Listed>
constexpr bool is_reached(types<Listed...> /*all*/) {
  return (std::is_convertible_v<const Listed&, const M&> || ...);
}

// `Seconds` are the types that a handler may take after its message.
template <class T, class M, class Listed, class... Seconds>
void check_handler() {
  if constexpr (!is_reached<M>(Listed()))
    if constexpr ((overloads::own<T, M, Seconds> || ...)) report<unlisted_handler, T, M>();
}

template <class T, class... Handled>
void check_actor(types<Handled...> /*all*/) {
  check_actor_options<T>();
  (check_handler<T, Handled, decltype(typename T::messages() + own_messages_of<T>()), effects<T>>(),
   ...);
}

}  // namespace troupe::mistakes
