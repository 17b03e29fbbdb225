#include "actors/programs/description/initial_values.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/substitute.h"
#include "actors/types/advice.h"

namespace troupe {
namespace {

using codec::schema;

struct changed_field {
  std::string label;
  const char* how_to_declare;
};

struct state_pair {
  // The fields of two versions of a struct that begin with different values.
  std::vector<changed_field> differences(const schema::type& old_struct,
                                         const schema::type& new_struct) const {
    std::vector<changed_field> found;
    for (size_t i = 0; i < std::min(old_struct.parts.size(), new_struct.parts.size()); ++i) {
      const auto &a = old_struct.parts[i], &b = new_struct.parts[i];
      if (is_exempt(a) || is_exempt(b)) continue;
      const auto label = codec::label_of(new_struct, i);
      if (before.types[a.type].is_plain_struct() && now.types[b.type].is_plain_struct()) {
        for (const auto& inner : differences(before.types[a.type], now.types[b.type]))
          found.push_back({absl::Substitute("$0: $1", label, inner.label), inner.how_to_declare});
      } else if (!codec::conversion::has_same_initial_value(before, a, now, b)) {
        found.push_back(
            {label, codec::advice::in_style(new_struct.is_reflected).variable_initial_value});
      }
    }
    return found;
  }
  static bool is_exempt(const schema::part& field) {
    return field.declared.has_variable_initial_value || field.declared.is_removed;
  }

  schema before, now;
};

// `finding` has $0 for the type and $1 for the field, and is followed by what to declare.
std::vector<std::string> find_initial_values(const std::string& before,
                                             const actor_description& now,
                                             const std::string& finding) {
  if (before == now.types.state) return {};
  auto old_state = schema::parse(before), new_state = now.types.schema_from(now.types.state);
  if (!old_state || !new_state) return {};
  const state_pair both{*std::move(old_state), *std::move(new_state)};
  std::vector<std::string> found;
  const auto compare = [&](const std::string& name, const schema::type& a, const schema::type& b) {
    for (const auto& field : both.differences(a, b))
      found.push_back(absl::Substitute(finding, name, field.label) + field.how_to_declare);
  };
  if (now.types.keyed.empty()) compare(now.types.state_name, both.before.root(), both.now.root());
  for (const auto& [name, versions] : now.types.keyed) {
    const auto a = both.before.values_of_map(name), b = both.now.values_of_map(name);
    if (a && b && !now.keyed_types_of_library.contains(name))
      compare(name, both.before.types[*a], both.now.types[*b]);
  }
  return found;
}

}  // namespace

std::vector<std::string> changed_initial_values(const std::string& before,
                                                const actor_description& now) {
  return find_initial_values(
      before, now,
      absl::StrCat("$0: $1 has another initial value than before", now.why_initial_values_stay));
}

std::vector<std::string> computed_initial_values(const actor_description& program) {
  if (program.types.state.empty()) return {};
  return find_initial_values(
      program.describe_again.at(own_message)().schema, program,
      "$0: $1 has no constant initial value, so it would differ between hosts and "
      "restarts. Set it in a handler, or ");
}

bool any_initial_value_varies(const schema& all, const schema::type& of) {
  return of.is_plain_struct() && std::ranges::any_of(of.parts, [&](const schema::part& field) {
           return field.declared.has_variable_initial_value ||
                  any_initial_value_varies(all, all.types[field.type]);
         });
}

}  // namespace troupe
