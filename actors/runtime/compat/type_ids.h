// CAF 1.x sends only types that have an id. On 0.17 this file has no effect.
#pragma once

#include <cstdint>
#include <string_view>
#include <type_traits>

#include "version.h"

#if TROUPE_CAF_1
#include <caf/detail/make_meta_object.hpp>
#include <caf/type_id.hpp>
#endif

// Troupe takes `type_id_count` ids from here on. To move them, build the library with
// --copt=-DTROUPE_FIRST_TYPE_ID=N.
#ifndef TROUPE_FIRST_TYPE_ID
#define TROUPE_FIRST_TYPE_ID 20000  // NOLINT(cppcoreguidelines-macro-usage): set by the build
#endif

namespace troupe::compat {

inline constexpr uint16_t first_type_id = TROUPE_FIRST_TYPE_ID, type_id_count = 256;
// The last ones are for the simulation and for tests.
inline constexpr uint16_t first_test_type_id = first_type_id + 192;

// Tells CAF of its own types, and of all that TROUPE_MESSAGE_TYPES lists in this program. Only the
// first call does something, and it must come before any actor system.
void register_types();
bool types_are_registered();

template <class... Ts>
struct type_list {
  static constexpr uint16_t size = sizeof...(Ts);

  template <class T>
  static constexpr bool has = (std::is_same_v<T, Ts> || ...);

  template <class T>
  static constexpr uint16_t index_of() {
    uint16_t index = 0;
    static_cast<void>(((std::is_same_v<T, Ts> || (++index, false)) || ...));
    return index;
  }
};

#if TROUPE_CAF_1

template <class T>
constexpr std::string_view name_of() {
  const std::string_view text = __PRETTY_FUNCTION__;  // "… [with T = name; …]" or "… [T = name]"
  const auto begin = text.find("T = ") + 4;
  return text.substr(begin, text.find_first_of(";]", begin) - begin);
}

// For register_types.
bool announce(caf::type_id_t id, const caf::detail::meta_object& meta);

template <class T, uint16_t Id>
inline const bool announced = announce(Id, caf::detail::make_meta_object<T>(name_of<T>()));

// A file that uses the id instantiates `announced`, so the list itself needs no complete types.
template <class T, uint16_t Id>
struct type_id {
  static constexpr caf::type_id_t value = (static_cast<void>(&announced<T, Id>), Id);
};

#endif

}  // namespace troupe::compat

// NOLINTBEGIN(cppcoreguidelines-macro-usage): they specialize CAF's templates

// Gives the types consecutive ids from `first` on. Write it outside of any namespace, before they
// are sent. A program that is only for CAF 1.x may use CAF's own type id blocks instead.
#define TROUPE_MESSAGE_TYPES(first, ...) \
  TROUPE_MESSAGE_LIST(first, troupe::compat::type_list<__VA_ARGS__>)

// The same for a type_list.
#if TROUPE_CAF_1
// clang-format off
#define TROUPE_MESSAGE_LIST(first, ...)                                                   \
  template <class T> requires(__VA_ARGS__::has<T>)                                        \
  struct caf::type_name<T> {                                                              \
    static constexpr std::string_view value = troupe::compat::name_of<T>();               \
  };                                                                                      \
  template <class T> requires(__VA_ARGS__::has<T>)                                        \
  struct caf::type_id<T> : troupe::compat::type_id<T, (first) + __VA_ARGS__::index_of<T>()> {}
// clang-format on
#else
#define TROUPE_MESSAGE_LIST(first, ...) static_assert(!__VA_ARGS__::has<void>)
#endif

// NOLINTEND(cppcoreguidelines-macro-usage)
