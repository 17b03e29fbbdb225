// Counts the members of an aggregate, by trying which initializers it takes. In doubt the count is
// too low: it ends at a C array, and is 0 for a type that is no aggregate.
#pragma once

#include <cstddef>
#include <type_traits>

namespace troupe::codec::aggregate {

// The time to compile grows with the square of the members, so further ones are not counted.
inline constexpr size_t max_members = 64;

// `Filter::has<M>` says which types of members count. Those of base classes are included.
template <class T, class Filter, class... Before>
constexpr size_t count();

// How many members of `T` a base or member stands for.
template <class T, class Filter, class Part>
constexpr size_t weight() {
  if constexpr (std::is_base_of_v<Part, T> && !std::is_same_v<Part, T>)
    return count<Part, Filter>();
  else
    return Filter::template has<Part> ? 1 : 0;
}

// NOLINTBEGIN(google-explicit-constructor): only for overload resolution
template <class T>
struct any_part {
  template <class To>
  requires(!std::is_same_v<const To, const T>) operator To() const;
};
template <class T, class Filter, size_t Weight>
struct part {
  template <class To>
  requires(!std::is_same_v<const To, const T> && weight<T, Filter, To>() == Weight) operator To()
      const;
};
// NOLINTEND(google-explicit-constructor)

// Braces would instantiate the members' constexpr constructors, which may fail for these types.
template <class T, class... Initializers>
concept takes = std::is_constructible_v<T, Initializers...>;

// The search begins at 1, since an optional also takes the initializer for its value.
template <class T, class Filter, size_t Weight, class... Before>
constexpr size_t weight_of_next() {
  if constexpr (takes<T, Before..., part<T, Filter, Weight>>)
    return Weight;
  else if constexpr (Weight == max_members || takes<T, Before..., part<T, Filter, 0>>)
    return 0;
  else
    return weight_of_next<T, Filter, Weight + 1, Before...>();
}

template <class T, class Filter, class... Before>
constexpr size_t count() {
  if constexpr (std::is_aggregate_v<T> && sizeof...(Before) < max_members)
    if constexpr (takes<T, Before..., any_part<T>>)
      return weight_of_next<T, Filter, 1, Before...>() + count<T, Filter, Before..., any_part<T>>();
  return 0;
}

}  // namespace troupe::codec::aggregate
