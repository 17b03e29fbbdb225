// The annotations of programs, and the former names that they declare.
#pragma once

#include <algorithm>
#include <array>
#include <map>
#include <meta>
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
  timer,
  required,
  optional,
  transient,
  removed,
  variable_initial_value,
};
}  // namespace reflection_detail

// The API port serves this method, or all messages of this entity or workflow.
inline constexpr auto http_api = reflection_detail::mark::http_api;
// Troupe stores all members of this class, although it has private ones or a constructor.
inline constexpr auto stored_class = reflection_detail::mark::stored;
// Only the entity's own timers call this method, which may be private.
inline constexpr auto timer_handler = reflection_detail::mark::timer;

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

// A sentence about a member: "`counter::add` is overloaded".
consteval std::string about(info member, std::string_view predicate) {
  return "`" + std::string(display_string_of(parent_of(member))) + "::" + identifier_of(member) +
         "` " + predicate;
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
