// Which types the codec can store, and as what.
#pragma once

#include <concepts>
#include <cstdint>
#include <ranges>
#include <tuple>
#include <type_traits>
#include <utility>

#include "stored_form.h"

namespace troupe::codec {

template <class T, template <class...> class Template>
inline constexpr bool is_a = false;
template <template <class...> class Template, class... Ts>
inline constexpr bool is_a<Template<Ts...>, Template> = true;

template <class T>
concept number = std::is_arithmetic_v<T> && sizeof(T) <= sizeof(uint64_t) &&
                 (std::is_integral_v<T> || sizeof(T) >= sizeof(float));
template <class T>
using bits_of = std::conditional_t<sizeof(T) == sizeof(uint32_t), uint32_t, uint64_t>;

template <class T>
concept protobuf = requires(T& m, const void* bytes) {
  m.SerializeAsString();
  m.ParseFromArray(bytes, 0);
  m.GetTypeName();
};
// It is not of Protobuf's lite runtime.
template <class T>
concept reflected_protobuf = protobuf<T> && requires(const T& m) {
  m.GetDescriptor();
};
template <class T>
concept tuple_like = requires {
  std::tuple_size<T>::value;
};
template <class T, class Inspector>
concept inspectable = !protobuf<T> && requires(Inspector & f, T& x) {
  inspect(f, x);
};

template <class T>
struct element_in : std::type_identity<typename T::value_type> {};
template <class T>
requires requires { typename T::mapped_type; }
struct element_in<T>
    : std::type_identity<std::pair<typename T::key_type, typename T::mapped_type>> {};
template <class T>
using element_of = typename element_in<T>::type;

// A container's elements must not be empty structs: they take no bytes, so a few bytes could ask
// the reader for any amount of work.
template <class T>
concept container = std::ranges::sized_range<T> && requires(T& all, element_of<T> one) {
  all.clear();
  all.insert(all.end(), std::move(one));
} && !std::is_empty_v<element_of<T>>;
template <class T>
concept associative = container<T> && requires {
  typename T::key_type;
};
// A hash table that can be walked backwards keeps the order of insertion.
template <class T>
concept unordered = !std::ranges::bidirectional_range<T> && requires {
  typename T::hasher;
};

namespace probe {

// In overload resolution, this `inspect` loses against any for exactly the type `T`, and wins
// against that of a base class. So it is chosen only if `T` has no `inspect` of its own.
struct chosen {};
template <class Inspector, class T>
chosen inspect(Inspector&& f, T&& x);

template <class T, class Inspector>
concept lacks_own_inspect = requires(Inspector& f, T& x) {
  { inspect(f, x) } -> std::same_as<chosen>;
};

}  // namespace probe

// The conversion operators of these types are never called. Overload resolution with them shows
// which bases and fields a struct has, and which type an `inspect` takes.
namespace stand_in {

// A base class that names the derived class can reach its fields.
template <class Base, class T>
inline constexpr bool is_mixin_of = false;
template <template <class...> class Base, class... Ts, class T>
inline constexpr bool is_mixin_of<Base<Ts...>, T> = (std::same_as<Ts, T> || ...);

template <class T>
inline constexpr size_t size_of = std::is_empty_v<T> ? 0 : sizeof(T);

// NOLINTBEGIN(google-explicit-constructor)
struct anything {
  template <class To>
  operator To() const;
};
struct field {
  template <class To>
  requires(!std::is_empty_v<To>) operator To() const;
};
template <class T>
struct plain_base_of {
  template <class Base>
  requires(std::is_base_of_v<Base, T> && !is_mixin_of<Base, T>) operator Base() const;
};
template <class T>
struct smaller_base_of {
  template <class Base>
  requires(std::is_base_of_v<Base, T> && !is_mixin_of<Base, T> && size_of<Base> < size_of<T>)
  operator Base&() const;
};
// NOLINTEND(google-explicit-constructor)

}  // namespace stand_in

template <class T>
concept aggregate_with_more_than_a_base = std::is_aggregate_v<T> &&(
    requires {
      T{stand_in::plain_base_of<T>(), stand_in::field()};
    } ||
    requires {
      T{stand_in::plain_base_of<T>(), stand_in::anything(), stand_in::field()};
    });
template <class T, class Inspector>
concept inspected_as_smaller_base = requires(Inspector& f, stand_in::smaller_base_of<T> x) {
  inspect(f, x);
};

// A struct that adds fields to a base class and has no `inspect` of its own, so that only the base
// would be stored.
template <class T, class Inspector>
concept sliced = inspectable<T, Inspector> && probe::lacks_own_inspect<T, Inspector> &&
    (aggregate_with_more_than_a_base<T> || inspected_as_smaller_base<T, Inspector>);

// All inspectors call this for a type that they cannot store, so the compiler reports the type
// once, and names it.
template <class T>
void cannot_store() {
  static_assert(sizeof(T) == 0,
                "Troupe cannot store this type exactly: give it its own `inspect`, or use a number "
                "of up to 64 bits, an enum, a `std::string`, or a standard vector, map, set, "
                "optional, variant or tuple");
}

}  // namespace troupe::codec
