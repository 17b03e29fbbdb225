// Lets CAF 0.17 send and print std::optional and std::variant, as CAF 1.x does by itself.
#pragma once

#include "version.h"

#if !TROUPE_CAF_1

#include <concepts>
#include <cstdint>
#include <optional>
#include <variant>

#include <caf/deserializer.hpp>
#include <caf/detail/stringification_inspector.hpp>
#include <caf/serializer.hpp>

#include "inspect.h"

namespace troupe::compat {

template <class T>
inline constexpr bool is_std_choice = false;
template <class T>
inline constexpr bool is_std_choice<std::optional<T>> = true;
template <class... Ts>
inline constexpr bool is_std_choice<std::variant<Ts...>> = true;

template <class Inspector>
concept caf_inspector = std::derived_from<Inspector, caf::serializer> ||
    std::derived_from<Inspector, caf::deserializer> ||
    std::same_as<Inspector, caf::detail::stringification_inspector>;

template <class Inspector, class T>
bool apply_choice(Inspector& f, std::optional<T>& x) {
  bool is_present = x.has_value();
  if (!compat::apply(f, is_present)) return false;
  if constexpr (is_loading<Inspector>) {
    if (is_present)
      x.emplace();
    else
      x.reset();
  }
  return !x || compat::apply(f, *x);
}

template <size_t Index = 0, class Variant>
bool emplace_alternative(Variant& x, uint32_t index) {
  if constexpr (Index == std::variant_size_v<Variant>) {
    return false;
  } else if (index == Index) {
    x.template emplace<Index>();
    return true;
  } else {
    return emplace_alternative<Index + 1>(x, index);
  }
}

template <class Inspector, class... Ts>
bool apply_choice(Inspector& f, std::variant<Ts...>& x) {
  auto index = static_cast<uint32_t>(x.index());
  if (!compat::apply(f, index)) return false;
  if constexpr (is_loading<Inspector>)
    if (!emplace_alternative(x, index)) return false;
  return std::visit([&f](auto& held) { return compat::apply(f, held); }, x);
}

}  // namespace troupe::compat

// CAF finds it by the namespace of the inspector. A program's own function is more specialized.
namespace caf {

template <class Inspector, class T>
requires troupe::compat::caf_inspector<Inspector> && troupe::compat::is_std_choice<T>
typename Inspector::result_type inspect(Inspector& f, T& x) {
  return troupe::compat::result<Inspector>(troupe::compat::apply_choice(f, x));
}

namespace detail {
using caf::inspect;  // NOLINT(misc-unused-using-decls): for the inspector that prints
}

}  // namespace caf

#endif
