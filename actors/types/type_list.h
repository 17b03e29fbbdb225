// A list of types, as in `using messages = troupe::types<add, get>;`.
#pragma once

#include <concepts>
#include <cstddef>

namespace troupe {

template <class... Ts>
struct types {
  static constexpr size_t size = sizeof...(Ts);
  template <class T>
  static constexpr bool has = (std::same_as<T, Ts> || ...);

  template <class... More>
  constexpr types<Ts..., More...> operator+(types<More...> /*more*/) const {
    return {};
  }
};

}  // namespace troupe
