// What a program declares about its types beside their fields: former names, and removed, required
// or optional fields. tools/docs/reference/changing-types.md has examples.
#pragma once

#include <concepts>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "reflection_hooks.h"

namespace troupe {

// These are statements of an `inspect`, before the call that has the fields.

// Requests and imports may still use the name, and results have the field under both.
void former_name(auto& f, const auto& field, [[maybe_unused]] std::string_view name) {
  if constexpr (requires { f.declaration_of(nullptr); })
    f.declaration_of(std::addressof(field)).former_names.emplace_back(name);
}

// `field` is a local variable with the name, type and initial value that the member had. It keeps
// the member's place among the fields.
void removed_field(auto& f, const auto& field) {
  if constexpr (requires { f.declaration_of(nullptr); })
    f.declaration_of(std::addressof(field)).is_removed = true;
  if constexpr (requires { f.count_as_no_member(nullptr); })
    f.count_as_no_member(std::addressof(field));
}

// A request over HTTP must have the field, even if it is a read or the initial value is not zero.
void required_field(auto& f, const auto& field) {
  if constexpr (requires { f.declaration_of(nullptr); })
    f.declaration_of(std::addressof(field)).is_required = true;
}

// A write over HTTP may lack the field, which then has its initial value.
void optional_field(auto& f, const auto& field) {
  if constexpr (requires { f.declaration_of(nullptr); })
    f.declaration_of(std::addressof(field)).is_optional = true;
}

// The initial value of this field of a state is computed, or differs between releases. A keyed
// state with such a field is stored by each write, also by one that changes nothing.
void variable_initial_value(auto& f, const auto& field) {
  if constexpr (requires { f.declaration_of(nullptr); })
    f.declaration_of(std::addressof(field)).has_variable_initial_value = true;
}

namespace codec {

// `static constexpr bool allows_missing_fields = true;` makes all fields of a struct optional, at
// any depth, except the required ones.
template <class T>
concept allows_missing_fields = std::is_pointer_v<decltype(&T::allows_missing_fields)> && requires {
  requires T::allows_missing_fields;
};

// The oldest name comes first: `static constexpr std::array former_names{"shop::basket"};`.
// A member that is not static is the program's own.
template <class T>
concept has_former_names = std::is_pointer_v<decltype(&T::former_names)> && requires {
  std::string(T::former_names[0]);
};

template <class T>
std::vector<std::string> former_names_of() {
  if constexpr (has_former_names<T>)
    return {std::begin(T::former_names), std::end(T::former_names)};
  else if constexpr (requires { reflection_hooks::names<T>::former(); })
    return reflection_hooks::names<T>::former();
  else
    return {};
}

// Whether `T` is a type of the program, in a file that includes reflect.h.
template <class T>
concept has_annotations = requires {
  reflection_hooks::names<T>::doc;
};
template <class T>
constexpr const char* doc_of() {
  if constexpr (has_annotations<T>) return reflection_hooks::names<T>::doc;
  return "";
}

// An enum has a function beside it: `std::map<std::string, speed> former_names(speed)`.
template <class Enum>
std::map<std::string, int64_t> former_enumerators_of() {
  std::map<std::string, int64_t> found;
  if constexpr (requires {
                  { former_names(Enum()) } -> std::same_as<std::map<std::string, Enum>>;
                })
    for (const auto& [name, value] : former_names(Enum()))
      found[name] = static_cast<int64_t>(value);
  if constexpr (requires { reflection_hooks::names<Enum>::former_enumerators(); })
    found.merge(reflection_hooks::names<Enum>::former_enumerators());
  return found;
}

// Whether a request over HTTP may have a number that is no enumerator. That holds for flags, which
// have an operator |, and for an enum with a function `bool takes_any_number(speed)` beside it.
template <class Enum>
bool enum_takes_any_number() {
  if constexpr (requires {
                  { takes_any_number(Enum()) } -> std::same_as<bool>;
                })
    return takes_any_number(Enum());
  else
    return requires { operator|(Enum(), Enum()); };
}

}  // namespace codec
}  // namespace troupe
