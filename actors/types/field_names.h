// The macros for `inspect` functions, which tell an inspector the names of the fields.
#pragma once

#include <cstddef>
#include <string_view>
#include <type_traits>

#include "../runtime/compat/inspect.h"
#include "missing_inspect.h"

namespace troupe {
namespace codec {

template <size_t Size>
struct literal {
  // NOLINTNEXTLINE(google-explicit-constructor): a template argument converts
  constexpr literal(const char (&from)[Size]) {
    for (size_t i = 0; i < Size; ++i) text[i] = from[i];
  }
  char text[Size] = {};
};

// The arguments of a macro, such as "d.name, d.cents". Their type tells one use from another.
template <literal Text>
struct field_names : std::string_view {
  constexpr field_names() : std::string_view(Text.text) {}

  // A name without a dot may be a local variable.
  static constexpr bool are_members() {
    bool has_dot = false;
    for (const char c : Text.text) {
      if (c == ',' && !has_dot) return false;
      if (c == ',' || c == '.') has_dot = c == '.';
    }
    return has_dot || Text.text[0] == '\0';
  }
};

void skip_fields(auto& f, [[maybe_unused]] auto names, [[maybe_unused]] const auto&... values) {
  if constexpr (requires { f.count_transient(names); }) f.count_transient(names, values...);
}

}  // namespace codec

template <class Inspector, class... Ts>
compat::inspected<Inspector> named_fields(Inspector& f, [[maybe_unused]] std::string_view names,
                                          Ts&... values) {
  if constexpr (requires { f.name_next_fields(names); }) f.name_next_fields(names);
  if constexpr ((codec::refused_field<std::remove_const_t<Ts>, Inspector> || ...))
    return compat::result<Inspector>(false);
  else
    return fields(f, values...);
}

template <class Inspector, codec::literal Text>
requires Inspector::counts_fields compat::inspected<Inspector> named_fields(
    Inspector& f, codec::field_names<Text> /*names*/, auto&... values) {
  f.template count<codec::field_names<Text>>(values...);
  return compat::result<Inspector>(true);
}

}  // namespace troupe

// NOLINTBEGIN(cppcoreguidelines-macro-usage): only the preprocessor knows the names

// As troupe::fields, but the fields have names. So Troupe notices when one is removed or moves:
//   auto inspect(auto& f, deposit& d) { return TROUPE_FIELDS(f, d.name, d.cents); }
#define TROUPE_FIELDS(f, ...) \
  ::troupe::named_fields(f, ::troupe::codec::field_names<#__VA_ARGS__>() __VA_OPT__(, ) __VA_ARGS__)

// A statement in an `inspect` of any style, for the members that it leaves out on purpose:
//   TROUPE_TRANSIENT(f, b.cache);
#define TROUPE_TRANSIENT(f, ...) \
  ::troupe::codec::skip_fields(f, ::troupe::codec::field_names<#__VA_ARGS__>(), __VA_ARGS__)

// NOLINTEND(cppcoreguidelines-macro-usage)
