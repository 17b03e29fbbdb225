#include "actors/programs/description/renames.h"

#include <algorithm>
#include <map>

#include "absl/strings/str_cat.h"
#include "absl/strings/substitute.h"
#include "actors/types/advice.h"

namespace troupe {
namespace {

using codec::advice;
using codec::printable_name;
using codec::schema;
using findings = std::vector<std::string>;

// Only the type of the program that gives the advice knows its style.
const advice& advice_for(const schema::type& before, const schema::type& now) {
  return advice::in_style(before.is_reflected || now.is_reflected);
}

void add_field_findings(const schema::part& before, const schema::part& now, const advice& how,
                        findings& into) {
  const auto old_name = printable_name(before.name);
  const bool have_names = !before.name.empty() && !now.name.empty();
  if (have_names && !now.has_name(before.name) && !before.has_name(now.name))
    into.push_back(absl::Substitute(
        absl::StrCat("`$1` has the place of the field `$0`. If it is the same field, ",
                     how.former_field, ". Otherwise ", how.keep_field, ", and append `$1`"),
        old_name, now.name));
  // Members with the old program would get that value from those with the new one.
  else if (now.declared.is_removed && !before.declared.is_removed && now.initial != before.initial)
    into.push_back(
        absl::Substitute("give the removed field `$0` the initial value that it had", old_name));
}

void add_alternative_findings(const schema::part& before, const schema::part& now,
                              const advice& how, findings& into) {
  const auto is_known_to = [](const schema::part& one, const schema::part& other) {
    const auto name = codec::without_namespace(other.name);
    return codec::without_namespace(one.name) == name ||
           std::ranges::count(one.declared.former_names, name, codec::without_namespace) != 0;
  };
  if (before.name.empty() || now.name.empty() || is_known_to(now, before) ||
      is_known_to(before, now))
    return;
  into.push_back(absl::Substitute(
      absl::StrCat("`$1` has the place of the alternative `$0`. If it is the same one, ",
                   how.former_type, ". Otherwise keep `$0`, and append `$1`"),
      printable_name(before.name), now.name));
}

void add_enumerator_findings(const schema::type& before, const schema::type& now, findings& into) {
  for (const auto& [value, name] : now.names) {
    const auto was_called = [value = value](const schema::type& in, const std::string& former) {
      return in.former_names.contains(former) && in.former_names.at(former) == value;
    };
    if (!before.names.contains(value)) continue;
    const auto& old_name = before.names.at(value);
    if (old_name == name || was_called(now, old_name) || was_called(before, name)) continue;
    into.push_back(absl::Substitute(
        absl::StrCat("`$1` has the value of the enumerator `$0`. If it is the same one, ",
                     advice_for(before, now).former_enumerator,
                     ". Otherwise give `$1` a new value"),
        printable_name(old_name), name));
  }
}

// An enum cannot declare a former name of its own, so it may have any as an alternative.
findings findings_in(const schema& old_schema, const schema& new_schema) {
  findings found;
  for (const auto& [before, now, field] : codec::counterparts_in(old_schema, new_schema)) {
    if (new_schema.is_optional(now)) continue;
    add_enumerator_findings(before, now, found);
    for (size_t i = 0; i < std::min(before.parts.size(), now.parts.size()); ++i)
      if (now.what == schema::kind::structure)
        add_field_findings(before.parts[i], now.parts[i], advice_for(before, now), found);
      else if (const auto& part = new_schema.types[now.parts[i].type];
               part.what == schema::kind::structure)
        add_alternative_findings(before.parts[i], now.parts[i],
                                 advice_for(old_schema.types[before.parts[i].type], part), found);
  }
  return found;
}

std::string name_of_lost_type(const program_types& before, const program_types& now) {
  for (const auto& [id, type] : before.messages) {
    if (now.find(id) != nullptr || type.name.starts_with("troupe::response<")) continue;
    if (now.keyed.empty()) return type.name;
    const auto keyed = type.name.substr(0, type.name.find('/'));
    return now.keyed.contains(keyed) ? type.name.substr(type.name.rfind('/') + 1) : keyed;
  }
  return "";
}

bool uses_reflection(const program_types& program) {
  return std::ranges::any_of(program.own_schemas, [](const auto& own) {
    return std::ranges::any_of(own.second->types, &schema::type::is_reflected);
  });
}

// Names are not unique, so the field must be missing from a struct that has become shorter.
std::string advice_for_lost_field(const program_types& before, const program_types& now) {
  std::string lost;
  for_each_changed_type(before, now, [&](const auto& /*name*/, const schema& a, const schema& b) {
    for (const auto& [old_type, type, field] : codec::counterparts_in(a, b)) {
      if (type.what != schema::kind::structure || type.parts.size() >= old_type.parts.size())
        continue;
      for (const auto& part : old_type.parts)
        if (!part.name.empty() &&
            std::ranges::none_of(type.parts, [&](const auto& p) { return p.has_name(part.name); }))
          lost = absl::Substitute(
              absl::StrCat(". To remove `$0`, ", advice_for(old_type, type).remove_field),
              printable_name(part.name));
    }
  });
  return lost;
}

}  // namespace

absl::Status with_advice(const absl::Status& refusal, const program_types& before,
                         const program_types& now) {
  if (refusal.ok()) return refusal;
  std::string text(refusal.message());
  const auto& how = advice::in_style(uses_reflection(now));
  if (const auto type = name_of_lost_type(before, now); !type.empty())
    text += absl::Substitute(
        absl::StrCat(". If `$0` was renamed, ", how.former_type, ". To drop it, ", how.retire),
        printable_name(type));
  else
    text += advice_for_lost_field(before, now);
  return {refusal.code(), text};
}

void for_each_changed_type(const program_types& before, const program_types& now,
                           const changed_type_visitor& visit) {
  const auto compare = [&](const std::string& old_bytes, const std::string& new_bytes, auto then) {
    if (old_bytes == new_bytes) return;
    const auto old_schema = before.schema_from(old_bytes), new_schema = now.schema_from(new_bytes);
    if (old_schema && new_schema) then(*old_schema, *new_schema);
  };
  compare(before.state, now.state, [&](const schema& old_state, const schema& new_state) {
    if (now.keyed.empty()) return visit(now.state_name, old_state, new_state);
    const auto &old_tables = old_state.root().parts, &tables = new_state.root().parts;
    for (size_t i = 0; i < std::min(old_tables.size(), tables.size()); ++i)
      visit(tables[i].name, old_state.of_type(old_tables[i].type),
            new_state.of_type(tables[i].type));
  });
  for (const auto& [id, type] : now.messages) {
    const auto* old_type = before.find(id);
    if (old_type == nullptr) continue;
    compare(old_type->schema, type.schema, std::bind_front(visit, type.name));
    compare(old_type->result, type.result, std::bind_front(visit, "the result of " + type.name));
  }
}

// A struct may be part of many types, such as responses. The shortest name stands for them.
std::vector<std::string> undeclared_renames(const program_types& before, const program_types& now) {
  std::map<std::string, std::string> type_of_finding;
  for_each_changed_type(before, now, [&](const auto& name, const auto& a, const auto& b) {
    for (const auto& finding : findings_in(a, b))
      if (auto& type = type_of_finding.emplace(finding, name).first->second;
          name.size() < type.size())
        type = name;
  });
  findings found;
  for (const auto& [finding, type] : type_of_finding)
    found.push_back(absl::Substitute("$0: $1", type, finding));
  std::ranges::sort(found);
  return found;
}

}  // namespace troupe
