// The annotations of programs, and the former names that they declare.
#pragma once

#include <algorithm>
#include <array>
#include <map>
#include <meta>
#include <ranges>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "../types/reflection_hooks.h"

namespace troupe {
namespace reflection_detail {
enum class mark : uint8_t {
  http_api,
  stored,
  strong_id,
  timer,
  retired,
  missing_fields,
  unknown_fields,
  required,
  optional,
  transient,
  removed,
  variable_initial_value,
  starts_run,
};
}  // namespace reflection_detail

// The API port serves this method, or all messages of this entity or workflow.
inline constexpr auto http_api = reflection_detail::mark::http_api;
// Troupe stores all members of this class, although it has private ones or a constructor.
inline constexpr auto stored_class = reflection_detail::mark::stored;
// This class has the bytes and the JSON of its only member.
inline constexpr auto strong_id = reflection_detail::mark::strong_id;

// The entity's timers may call this method. If it is private, nothing else can.
inline constexpr auto timer_handler = reflection_detail::mark::timer;
// For a method. Each does what the member of that name does in a message struct.
inline constexpr auto allows_missing_fields = reflection_detail::mark::missing_fields;
inline constexpr auto ignores_unknown_fields = reflection_detail::mark::unknown_fields;
inline constexpr auto may_start_run = reflection_detail::mark::starts_run;
struct since_version {
  uint64_t number;
};
// The cluster is to stop taking this method, so that a later release can drop it.
inline constexpr auto is_retired = reflection_detail::mark::retired;

// For a field or a parameter. Each does what the statement of types/declarations.h does.
inline constexpr auto is_required = reflection_detail::mark::required;
inline constexpr auto is_optional = reflection_detail::mark::optional;
inline constexpr auto is_transient = reflection_detail::mark::transient;
inline constexpr auto is_removed = reflection_detail::mark::removed;
inline constexpr auto has_variable_initial_value = reflection_detail::mark::variable_initial_value;

// An earlier name of a type, method, field, parameter or enumerator. The oldest comes first.
struct formerly_named {
  consteval explicit formerly_named(std::string_view name)
      : text(std::define_static_string(name)) {}
  const char* text;
};

// What /openapi.json says about a type, method, field or parameter.
struct doc {
  consteval explicit doc(std::string_view words) : text(std::define_static_string(words)) {}
  const char* text;
};

namespace reflection_detail {
template <class T>
struct default_value {
  T value;
};
}  // namespace reflection_detail

// The value of a parameter that a caller leaves out: a number, an enumerator or a text. Reflection
// cannot see a default argument.
template <class T>
consteval auto defaults_to(T value) {
  if constexpr (std::is_convertible_v<T, std::string_view>)
    return reflection_detail::default_value{std::define_static_string(std::string_view(value))};
  else
    return reflection_detail::default_value{value};
}

namespace reflection_detail {

using std::meta::info;
inline constexpr auto any_access = std::meta::access_context::unchecked();

consteval bool has(info x, mark wanted) {
  return std::ranges::any_of(annotations_of_with_type(x, ^^mark),
                             [wanted](info a) { return extract<mark>(a) == wanted; });
}
consteval std::span<const char* const> former_names_of(info x) {
  std::vector<const char*> found;
  for (const info a : annotations_of_with_type(x, ^^formerly_named))
    found.push_back(extract<formerly_named>(a).text);
  return std::define_static_array(found);
}
consteval bool is_a(info type, info wanted) {
  return has_template_arguments(type) && template_of(type) == wanted;
}
consteval info plain_type_of(info x) { return dealias(remove_cvref(type_of(x))); }

consteval const char* doc_of(info x) {
  const auto all = annotations_of_with_type(x, ^^doc);
  return all.empty() ? std::define_static_string("") : extract<doc>(all.front()).text;
}
// The null reflection if there is none.
consteval info default_of(info x) {
  for (const info a : annotations_of(x))
    if (is_a(plain_type_of(a), ^^default_value)) return constant_of(a);
  return {};
}

// A sentence about a type or a member: "`counter::add` is overloaded".
consteval std::string about(info x, std::string_view predicate) {
  const auto name = is_type(x) ? std::string(display_string_of(x))
                               : std::string(display_string_of(parent_of(x))) + "::" + identifier_of(x);
  return "`" + name + "` " + predicate;
}

// Empty unless `x` has an annotation that would have no effect there.
consteval std::string_view why_misplaced(info x) {
  using enum mark;
  const bool is_parameter = is_function_parameter(x);
  const auto allowed = is_type(x)       ? std::vector{http_api, stored, strong_id}
                       : is_function(x) ? std::vector{http_api, timer, retired, missing_fields, unknown_fields, starts_run}
                       : is_parameter   ? std::vector{required, optional, removed}
                                        : std::vector{required, optional, removed, transient, variable_initial_value};
  bool fits = (is_parameter || default_of(x) == info()) &&
              (is_function(x) || annotations_of_with_type(x, ^^since_version).empty());
  for (const info a : annotations_of_with_type(x, ^^mark))
    fits &= std::ranges::contains(allowed, extract<mark>(a));
  return fits             ? ""
         : is_type(x)     ? "has an annotation that is not for a type"
         : is_function(x) ? "has an annotation that is not for a method"
         : is_parameter   ? "has an annotation that is not for a parameter"
                          : "has an annotation that is not for a field";
}

// The library is compiled without reflection, so its types must look the same in each file.
consteval bool is_of_program(info x) {
  if (!is_class_type(x) && !is_enum_type(x)) return false;
  while (parent_of(x) != ^^::) x = parent_of(x);
  constexpr std::array<std::string_view, 5> libraries{"std", "caf", "absl", "google", "troupe"};
  return !is_namespace(x) || !has_identifier(x) ||
         !std::ranges::contains(libraries, identifier_of(x));
}
template <class T>
concept of_program = is_of_program(dealias(^^T));

}  // namespace reflection_detail

template <reflection_detail::of_program T>
struct reflection_hooks::names<T> {
  static constexpr const char* doc = reflection_detail::doc_of(^^T);

  static std::vector<std::string> former()
    requires(!reflection_detail::former_names_of(^^T).empty())
  {
    constexpr auto all = reflection_detail::former_names_of(^^T);
    return {all.begin(), all.end()};
  }
  static std::map<std::string, int64_t> former_enumerators()
    requires std::is_enum_v<T>
  {
    std::map<std::string, int64_t> found;
    template for (constexpr auto e : std::define_static_array(enumerators_of(^^T)))
      for (const char* name : std::span(reflection_detail::former_names_of(e)))
        found[name] = static_cast<int64_t>([:e:]);
    return found;
  }
};

}  // namespace troupe
