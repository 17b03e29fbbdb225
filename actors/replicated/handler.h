// Finds the handler of a struct for a message, and calls it.
#pragma once

#include <string>
#include <type_traits>
#include <utility>
#include <variant>

#include <caf/expected.hpp>

#include "../compat/signatures.h"
#include "effects/effects.h"
#include "types/actor_description.h"

namespace troupe {

template <class R>
struct value_in : std::type_identity<R> {};
template <class R>
struct value_in<caf::expected<R>> : std::type_identity<R> {};

namespace overloads {

// These concepts match only a handler for exactly `M`: `on({m})` rules out handlers that are
// templates of their message, and the casts rule out those that take a base class of `M`.
template <class T, class M, class Parameter, class... Effects>
concept changes = requires(T& state, const M& m, Effects&... fx) {
  static_cast<decltype(state.on({m}, fx...)) (T::*)(Parameter, Effects & ...)>(&T::on);
};
template <class T, class M, class Parameter, class... Effects>
concept looks = requires(const T& state, const M& m, Effects&... fx) {
  static_cast<decltype(state.on({m}, fx...)) (T::*)(Parameter, Effects & ...) const>(&T::on);
}
|| requires(const T& state, const M& m, Effects&... fx) {
  static_cast<decltype(state.on({m}, fx...)) (*)(Parameter, Effects & ...)>(&T::on);
};
template <class M, class R, class T>
void non_const(R (T::*handler)(const M&));
template <class M, class R, class T>
void non_const(R (T::*handler)(M));

// The handlers that take exactly this message.
template <class T, class M>
concept own_read = looks<T, M, const M&> || looks<T, M, M>;
template <class T, class M>
concept own_write = !own_read<T, M> && (changes<T, M, const M&> || changes<T, M, M>);
template <class T, class M>
concept own_effects = changes<T, M, const M&, effects<T>> || changes<T, M, M, effects<T>> ||
    looks<T, M, const M&, effects<T>> || looks<T, M, M, effects<T>>;
template <class T, class M>
concept own = own_read<T, M> || own_write<T, M> || own_effects<T, M>;

template <class T, class M, class... Ms>
constexpr bool derives_from_a_write(types<Ms...> /*all*/) {
  return ((std::is_base_of_v<Ms, M> && (own_write<T, Ms> || own_effects<T, Ms>)) || ...);
}

}  // namespace overloads

// The error result for the exception that is being handled.
std::string result_of_exception();

template <class T, class M>
struct handler {
  static constexpr bool is_read =
      overloads::own_read<T, M> ||
      (!overloads::own<T, M> && requires(const T& state, const M& m) { state.on(m); });
  static constexpr bool takes_effects =
      !is_read &&
      (overloads::own_effects<T, M> || !requires(T & state, const M& m) { state.on(m); });

  static constexpr bool is_ambiguous() {
    if constexpr (overloads::own_effects<T, M>)
      return overloads::own_read<T, M> || overloads::own_write<T, M>;
    else if constexpr (overloads::own_read<T, M>)
      return requires { overloads::non_const<M>(&T::on); };
    else
      return is_read && overloads::derives_from_a_write<T, M>(typename T::messages());
  }
  static_assert(!is_ambiguous(), "two handlers could take this message: give it exactly one `on`");

  static auto call(auto& state, const M& m, [[maybe_unused]] write_context in) {
    if constexpr (is_read) {
      return std::as_const(state).on(m);
    } else if constexpr (takes_effects) {
      effects<T> fx(*in.asked, in.version, in.sender);
      return state.on(m, fx);
    } else {
      return state.on(m);
    }
  }

  using returned = decltype(call(std::declval<T&>(), std::declval<const M&>(), {}));
  using value = typename value_in<returned>::type;
  using stored_value = std::conditional_t<std::is_void_v<value>, std::monostate, value>;
  using signature = std::conditional_t<std::is_void_v<value>, reacts_to<M>,
                                       typename replies_to<M>::template with<value>>;

  // Returns false when the entry is not for this handler, or cannot be read.
  static bool run(auto& state, const message_entry& entry, write_context in, std::string& result) {
    const auto m = entry.id == id_of<M>() ? codec::decode_stored<M>(entry.body) : std::nullopt;
    if (!m) return false;
    try {
      append_result(state, *m, in, result);
    } catch (...) {
      if (!is_read) throw;
      result = result_of_exception();  // a read may also be in the log, as another actor's call
    }
    return true;
  }

  static void append_result(auto& state, const M& m, write_context in, std::string& result) {
    result.push_back(value_follows);
    if constexpr (std::is_void_v<returned>) {
      call(state, m, in);
    } else if constexpr (std::is_same_v<returned, value>) {
      codec::append(result, call(state, m, in));
    } else if (const auto r = call(state, m, in); !r) {
      result = error_result(r.error());
    } else if constexpr (!std::is_void_v<value>) {
      codec::append(result, *r);
    }
  }

  static caf::message respond(const request_result& r) {
    if (r.code != raft_errc::none) return caf::make_message(make_error(r.code));
    const auto result = *r.results.begin();
    if (result.starts_with(value_follows)) {
      if constexpr (std::is_void_v<value>)
        return {};
      else if (auto decoded = codec::decode_stored<value>(result.substr(1)))
        return caf::make_message(*std::move(decoded));
    }
    return caf::make_message(error_in(result));
  }

  static request_kind kind() {
    request_kind k{[](const compat::content& m) { return m.match_elements<M>(); }, is_read,
                   [](const compat::content& m, std::string& scratch, frames& out) {
                     write_entry(m.get_as<M>(0), scratch);
                     out.add(scratch);
                     return is_readable<M>(scratch) ? std::optional(uint64_t{0}) : std::nullopt;
                   },
                   respond};
    if constexpr (requires(const M& m) { trace_context::parse(m.traceparent); })
      k.trace_of = [](const compat::content& m) {
        return trace_context::parse(m.get_as<M>(0).traceparent);
      };
    k.type = id_of<M>();
    return k;
  }
};

}  // namespace troupe
