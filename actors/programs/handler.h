// Finds the handler of a struct for a message, and calls it.
#pragma once

#include <expected>
#include <string>
#include <type_traits>
#include <utility>
#include <variant>

#include <caf/expected.hpp>
#include <caf/fwd.hpp>

#include "../protocol/messages/http_error.h"
#include "../runtime/compat/shared_messages.h"
#include "../runtime/compat/signatures.h"
#include "../types/missing_inspect.h"
#include "description/actor_description.h"
#include "description/response.h"
#include "description/struct_options.h"
#include "effects/effects.h"

namespace troupe {

template <class R>
struct value_in : std::type_identity<R> {};
template <class R>
struct value_in<caf::expected<R>> : std::type_identity<R> {};
template <class R, class Error>
struct value_in<std::expected<R, Error>> : std::type_identity<R> {};

// A text counts as the `what()` of an exception does.
caf::error error_with_text(const std::string& text);
// Its text is the enumerator's name, or else the number.
caf::error error_with_enumerator(const codec::enumerators& names, int64_t value);

// Of a caf::expected or std::expected that has no value.
template <class Expected>
caf::error error_of_expected(const Expected& failed) {
  const auto& why = failed.error();
  using error = std::remove_cvref_t<decltype(why)>;
  if constexpr (std::derived_from<error, caf::error>) {
    return static_cast<const caf::error&>(why);
  } else if constexpr (std::is_convertible_v<error, std::string>) {
    return error_with_text(why);
  } else if constexpr (std::derived_from<error, std::exception>) {
    return error_with_text(why.what());
  } else if constexpr (requires { std::string(why.message()); }) {
    return error_with_text(std::string(why.message()));
  } else if constexpr (requires { std::string(why.text); }) {
    return error_with_text(std::string(why.text));
  } else if constexpr (std::is_enum_v<error>) {
    return error_with_enumerator(codec::enumerators_of<error>(), static_cast<int64_t>(why));
  } else {
    static_assert(false,
                  "the error of a `std::expected` must be a text, an enum or an exception, or have "
                  "a `text` or a `message()`");
  }
}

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
template <class T, class M, class Effects>
concept own_effects = changes<T, M, const M&, Effects> || changes<T, M, M, Effects> ||
    looks<T, M, const M&, Effects> || looks<T, M, M, Effects>;
template <class T, class M, class Effects>
concept own = own_read<T, M> || own_write<T, M> || own_effects<T, M, Effects>;

template <class T, class M, class Effects, class... Ms>
constexpr bool derives_from_a_write(types<Ms...> /*all*/) {
  return ((std::is_base_of_v<Ms, M> && (own_write<T, Ms> || own_effects<T, Ms, Effects>)) || ...);
}

// For codec::refuse. The conditions make the errors name both types.
template <class T, class M>
void two_handlers() {
  static_assert(sizeof(T) + sizeof(M) == 0,
                "two handlers could take this message: give it exactly one `on`");
}
template <class T, class M>
void no_handler() {
  static_assert(sizeof(T) + sizeof(M) == 0,
                "Troupe finds no handler for this message: add a public `on(const M&)`, which may "
                "also take the struct's effects");
}
template <class T, class M>
void wrong_result() {
  static_assert(sizeof(T) + sizeof(M) == 0,
                "Troupe cannot respond with a `caf::error` or `caf::result`: let the handler "
                "return a `caf::expected`");
}

// The `on` of `T` that takes `M`, and perhaps `Effects&`. `IsEvent`: its result is not stored.
template <class T, class M, class Effects, bool IsEvent = false>
struct chosen {
  static constexpr bool is_read =
      own_read<T, M> ||
      (!own<T, M, Effects> && requires(const T& state, const M& m) { state.on(m); });
  static constexpr bool takes_effects =
      !is_read && (own_effects<T, M, Effects> || !requires(T & state, const M& m) { state.on(m); });

  static constexpr bool is_ambiguous() {
    if constexpr (own_effects<T, M, Effects>)
      return own_read<T, M> || own_write<T, M>;
    else if constexpr (own_read<T, M>)
      return requires { non_const<M>(&T::on); };
    else
      return is_read && derives_from_a_write<T, M, Effects>(messages_of<T>());
  }

  static auto invoke(auto& state, const M& m, [[maybe_unused]] Effects* fx) {
    if constexpr (is_ambiguous()) static_assert(codec::refuse<two_handlers<T, M>>);
    if constexpr (is_read)
      return std::as_const(state).on(m);
    else if constexpr (!takes_effects)
      return state.on(m);
    else if constexpr (requires { state.on(m, *fx); })
      return state.on(m, *fx);
    else
      static_assert(codec::refuse<no_handler<T, M>>);
  }

  // `fx` may be null unless the handler takes effects. A refused handler counts as one that returns
  // nothing, so that no other errors follow.
  static auto call(auto& state, const M& m, Effects* fx) {
    using result = decltype(invoke(state, m, fx));
    if constexpr (!IsEvent &&
                  (std::is_base_of_v<caf::error, result> || codec::is_a<result, caf::result>))
      static_assert(codec::refuse<wrong_result<T, M>>);
    else
      return invoke(state, m, fx);
  }

  using returned = decltype(call(std::declval<T&>(), std::declval<const M&>(), nullptr));
  using value = typename value_in<returned>::type;
  using stored_value = std::conditional_t<std::is_void_v<value>, std::monostate, value>;
  static_assert(codec::note_as_sent<M, stored_value>);
  // In a typed interface whose requests have `Before` in front of the message.
  template <class... Before>
  using signature_with =
      std::conditional_t<std::is_void_v<value>, reacts_to<Before..., M>,
                         typename replies_to<Before..., M>::template with<value>>;
};

}  // namespace overloads

// The error for the exception that is being handled.
caf::error error_of_exception();

// The response to a request that has failed, or whose result has no readable value.
caf::message response_of_error(const request_result& r);

// The response to a request whose handler returns a `Value`.
template <class Value>
caf::message response_of_result(const request_result& r) {
  if (r.code != raft_errc::none) return response_of_error(r);
  const auto result = *r.results.begin();
  if (result.starts_with(value_follows)) {
    if constexpr (std::is_void_v<Value>)
      return {};
    else if (auto decoded = codec::decode_stored<Value>(result.substr(1)))
      return caf::make_message(*std::move(decoded));
  }
  return response_of_error(r);
}

// As request_kind::encode.
template <class M>
std::optional<uint64_t> encode_request(const M& m, std::string& scratch, frames& out) {
  write_entry(m, scratch);
  out.add(scratch);
  return is_readable<M>(scratch) ? std::optional(uint64_t{0}) : std::nullopt;
}

template <class T, class M>
struct handler {
  using chosen = overloads::chosen<T, M, effects<T>>;
  using returned = typename chosen::returned;
  using value = typename chosen::value;
  using stored_value = typename chosen::stored_value;
  using signature = typename chosen::template signature_with<>;
  static constexpr bool is_read = chosen::is_read, takes_effects = chosen::takes_effects;

  static auto call(auto& state, const M& m, [[maybe_unused]] write_context in) {
    if constexpr (takes_effects) {
      effects<T> fx(*in.asked, in.version, in.sender);
      return chosen::call(state, m, &fx);
    } else {
      return chosen::call(state, m, nullptr);
    }
  }

  // Returns false when the entry is not for this handler, or cannot be read.
  static bool run(auto& state, const message_entry& entry, write_context in, std::string& result) {
    const auto m = entry.id == id_of<M>() ? codec::decode_stored<M>(entry.body) : std::nullopt;
    if (!m) return false;
    try {
      append_result(state, *m, in, result);
    } catch (...) {
      if (!is_read) throw;
      // A read may also be in the log, as another actor's call.
      result = error_result(error_of_exception());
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
      result = error_result(error_of_expected(r));
    } else if constexpr (!std::is_void_v<value>) {
      codec::append(result, *r);
    }
  }

  static request_kind kind() {
    request_kind k{[](const compat::content& m) { return m.match_elements<M>(); }, is_read,
                   [](const compat::content& m, std::string& scratch, frames& out) {
                     return encode_request(m.get_as<M>(0), scratch, out);
                   },
                   response_of_result<value>};
    k.take_trace_from<M>();
    k.type = id_of<M>();
    return k;
  }
};

}  // namespace troupe
