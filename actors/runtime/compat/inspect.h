// For `inspect` functions that compile with the inspectors of both versions, and with the codec of
// replicated actors.
#pragma once

#include <concepts>
#include <type_traits>
#include <utility>

#include <caf/error.hpp>
#include <caf/sec.hpp>

#include "version.h"

#if !TROUPE_CAF_1
#include <optional>
#include <variant>

#include <caf/fwd.hpp>
#include <caf/meta/annotation.hpp>
#include <caf/meta/load_callback.hpp>
#include <caf/meta/save_callback.hpp>
#endif

namespace troupe::compat {

// Calls a function that returns nothing, true for success, or a caf::error.
template <class Call>
bool succeeds(Call&& call) {
  if constexpr (std::is_void_v<decltype(call())>) {
    call();
    return true;
  } else if constexpr (std::is_same_v<decltype(call()), bool>)
    return call();
  else
    return !call();
}

// The standard type that has the same values, and the same bytes in the codec.
template <class T>
struct standard_type : std::type_identity<T> {};

#if TROUPE_CAF_1

template <class Inspector>
using inspected = bool;

// The `result_type` of the codec's inspectors. An `inspect` that is declared with it may return
// an error, as under CAF 0.17, or the bool of troupe::fields.
struct inspect_error : caf::error {
  using caf::error::error;
  inspect_error() = default;
  // NOLINTBEGIN(google-explicit-constructor): `return` converts
  inspect_error(caf::error why) : caf::error(std::move(why)) {}
  inspect_error(std::same_as<bool> auto ok)
      : caf::error(ok ? caf::error() : caf::error(caf::sec::invalid_argument)) {}
  // NOLINTEND(google-explicit-constructor)
};

template <class Inspector>
inline constexpr bool is_loading = Inspector::is_loading;

template <class Inspector>
bool result(bool ok) {
  return ok;
}
// Whether the inspector makes a text for people.
template <class Inspector>
bool prints(Inspector& f) {
  return f.has_human_readable_format();
}
template <class Inspector, class... Ts>
bool apply(Inspector& f, Ts&... values) {
  if constexpr (requires { f(values...); })
    return !f(values...);
  else
    return f.begin_tuple(sizeof...(Ts)) && (f.apply(values) && ...) && f.end_tuple();
}

// What CAF 0.17 allows between the fields.
template <class T>
inline constexpr bool is_annotation = false;
template <class T>
void after_save(const T& /*annotation*/) {}
template <class T>
bool after_load(T& /*annotation*/) {
  return true;
}

#else

template <class T>
struct standard_type<caf::optional<T>> : std::type_identity<std::optional<T>> {};
template <class... Ts>
struct standard_type<caf::variant<Ts...>> : std::type_identity<std::variant<Ts...>> {};

template <class Inspector>
using inspected = typename Inspector::result_type;
using inspect_error = caf::error;
template <class Inspector>
inline constexpr bool is_loading = Inspector::writes_state;

template <class Inspector>
inspected<Inspector> result([[maybe_unused]] bool ok) {
  if constexpr (!std::is_void_v<inspected<Inspector>>)
    return ok ? caf::error() : caf::error(caf::sec::invalid_argument);
}
template <class Inspector>
bool prints(Inspector& /*f*/) {
  return std::is_void_v<inspected<Inspector>>;
}
template <class Inspector, class... Ts>
bool apply(Inspector& f, Ts&... values) {
  return succeeds([&] { return f(values...); });
}

template <class T>
inline constexpr bool is_annotation = caf::meta::is_annotation<T>::value;
template <class T>
void after_save(const T& /*annotation*/) {}
template <class F>
void after_save(const caf::meta::save_callback_t<F>& callback) {
  static_cast<void>(callback.fun());
}
template <class T>
bool after_load(T& /*annotation*/) {
  return true;
}
template <class F>
bool after_load(caf::meta::load_callback_t<F>& callback) {
  return !callback.fun();
}

#endif

}  // namespace troupe::compat

namespace troupe {

// auto inspect(auto& f, deposit& d) { return troupe::fields(f, d.name, d.cents); }
template <class Inspector, class... Ts>
compat::inspected<Inspector> fields(Inspector& f, Ts&... values) {
  return compat::result<Inspector>(compat::apply(f, values...));
}

}  // namespace troupe
