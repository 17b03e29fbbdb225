#include "actors/types/request_rules.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace troupe::codec {
namespace {

bool write_needs(const schema& all, const schema::part& field) {
  if (field.declared.is_required) return true;
  const auto& t = all.types[field.type];
  if (field.declared.is_removed || field.declared.is_optional ||
      t.what == schema::kind::container || all.is_optional(t))
    return false;
  // A missing struct is like one without any field.
  if (t.is_plain_struct())
    return !t.allows_missing_fields &&
           std::ranges::any_of(t.parts, [&](const auto& p) { return write_needs(all, p); });
  return !field.initial.empty() && field.initial.find_first_not_of('\0') == std::string::npos;
}

}  // namespace

request_rules request_rules::of(const schema& described, uint32_t message, use how) {
  request_rules made;
  // A type, and whether its fields may be missing at the place where it was reached.
  std::vector<std::pair<uint32_t, bool>> open{{message, how == use::read}};
  std::set<std::pair<uint32_t, bool>> seen;
  while (!open.empty()) {
    const auto [index, is_in_lenient_struct] = open.back();
    open.pop_back();
    if (!seen.emplace(index, is_in_lenient_struct).second) continue;
    const auto& t = described.types[index];
    if (t.unnamed_enumerators) made.unnamed_enumerators[index] = *t.unnamed_enumerators;
    const bool is_lenient = is_in_lenient_struct || t.allows_missing_fields;
    for (uint32_t i = 0; i < t.parts.size(); ++i) {
      const auto& part = t.parts[i];
      // A date of zero does not exist, so no handler should get that by default.
      if ((!is_lenient || described.types[part.type].is_date()) &&
          t.what == schema::kind::structure && write_needs(described, part))
        made.required_fields.emplace(index, i);
      open.emplace_back(part.type, is_lenient);
    }
  }
  return made;
}

// The rules may be those of another member, so they are not trusted to fit.
schema request_rules::applied_to(schema type) const {
  auto& types = type.types;
  for (const auto& [index, position] : required_fields)
    if (index < types.size() && position < types[index].parts.size())
      types[index].parts[position].declared.is_required = true;
  for (const auto& [index, values] : unnamed_enumerators)
    if (index < types.size()) types[index].unnamed_enumerators = values;
  return type;
}

}  // namespace troupe::codec
