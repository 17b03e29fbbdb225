// Types that have the bytes of a simpler one: calendar dates and strong ids.
#pragma once

#include <chrono>
#include <cstdint>
#include <type_traits>
#include <utility>

#include "../runtime/compat/inspect.h"

namespace troupe::codec {

// The `detail` of these types in a schema. Stored schemas have the texts, so they never change.
inline constexpr char date_detail[] = "calendar date", month_detail[] = "calendar month",
                      document_detail[] = "JSON document";

// A specialization has the simpler `type`, `save` and `load`, and the `detail` that tells the two
// types apart. Without a detail, a release may replace one by the other.
template <class T>
struct stored_form {};
template <class T>
concept has_stored_form = requires {
  typename stored_form<T>::type;
};

// The numbers sort as the dates do, and also hold a date that does not exist, such as February 30.
template <>
struct stored_form<std::chrono::year_month_day> {
  using type = int32_t;
  static constexpr const char* detail = date_detail;

  static type save(std::chrono::year_month_day x) {
    return int{x.year()} * 0x10000 + static_cast<int>(unsigned{x.month()} << 8 | unsigned{x.day()});
  }
  static void load(std::chrono::year_month_day& x, type n) {
    x = std::chrono::year(n >> 16) / (n >> 8 & 0xff) / (n & 0xff);
  }
};

template <>
struct stored_form<std::chrono::year_month> {
  using type = int32_t;
  static constexpr const char* detail = month_detail;

  static type save(std::chrono::year_month x) {
    return stored_form<std::chrono::year_month_day>::save(x / 0);
  }
  static void load(std::chrono::year_month& x, type n) {
    x = std::chrono::year(n >> 16) / (n >> 8 & 0xff);
  }
};

// `Member` is a function that returns the only member of a `T`.
template <class T, auto Member>
struct strong_id_form {
  using type = std::remove_cvref_t<decltype(Member(std::declval<T&>()))>;
  static constexpr const char* detail = "";

  static const type& save(const T& x) { return Member(x); }
  static void load(T& x, type value) { Member(x) = std::move(value); }
};

inline constexpr auto only_member = [](auto& x) -> auto& {
  auto& [member] = x;
  return member;
};
template <class T>
requires(T::is_strong_id) struct stored_form<T> : strong_id_form<T, only_member> {
};

namespace for_caf {

// Lets typed handles send these types. A program's own `inspect` is more specialized.
template <class Inspector, has_stored_form T>
compat::inspected<Inspector> inspect(Inspector& f, T& x) {
  auto value = stored_form<T>::save(x);
  const bool ok = compat::apply(f, value);
  if constexpr (compat::is_loading<Inspector>) stored_form<T>::load(x, std::move(value));
  return compat::result<Inspector>(ok);
}

}  // namespace for_caf
}  // namespace troupe::codec

// CAF finds it by the namespace of the inspector.
// NOLINTBEGIN(misc-unused-using-decls)
namespace caf {
using troupe::codec::for_caf::inspect;
namespace detail {
using troupe::codec::for_caf::inspect;
}
}  // namespace caf
// NOLINTEND(misc-unused-using-decls)
