#include "actors/programs/agreement/release_review.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "actors/programs/description/agreed_types.h"
#include "actors/programs/description/initial_values.h"
#include "actors/programs/description/renames.h"
#include "actors/types/json/json.h"

namespace troupe {
namespace {

using codec::schema;
using review = command_format::release_review;

std::string path_of(const std::string& type, const std::string& message) {
  return codec::printable_name(codec::without_namespace(type) + "/" +
                               codec::without_namespace(message));
}

// Callers may still use any former name.
std::vector<std::string> lost_paths(const public_form& before, const public_form& now) {
  const auto has = [](const std::vector<std::string>& names, const std::string& name) {
    return std::ranges::count(names, codec::without_namespace(name), codec::without_namespace) != 0;
  };
  std::vector<std::string> lost;
  for (const auto& type : before.type_names)
    for (const auto& message : before.message_names)
      if (!has(now.type_names, type) || !has(now.message_names, message))
        lost.push_back(path_of(type, message));
  return lost;
}

bool has_times(const schema& all) {
  return std::ranges::any_of(all.types, [](const schema::type& t) {
    return t.what == schema::kind::structure && !t.detail.empty();
  });
}

std::vector<std::string> breaks_in(const message_type& before, const public_form& old_form,
                                   const program_types& program, type_hash id) {
  const auto& now = program.messages.at(id);
  const auto& form = program.public_forms.value().at(id);
  const auto parse = [](const std::string& bytes) {
    return schema::parse(bytes).value_or(schema{{{}}});
  };
  std::vector<std::string> found;
  for (const auto& clause :
       codec::breaks_in_request(old_form.rules.applied_to(parse(before.schema)),
                                form.rules.applied_to(program.schema_from(now.schema).value())))
    found.push_back("in the request, " + clause);
  if (old_form.ignores_unknown_fields && !form.ignores_unknown_fields)
    found.emplace_back("in the request, unknown fields are refused");
  if (before.result == codec::description_of<std::monostate>().schema) return found;
  const auto old_result = parse(before.result);
  for (const auto& clause : codec::breaks_in_result(old_result, parse(now.result)))
    found.push_back("in the result, " + clause);
  if (old_form.has_times_as_text != form.has_times_as_text && has_times(old_result))
    found.emplace_back("in the result, dates and durations have another form");
  return found;
}

// The data of a release before 0.7.0 does not say what is public, so that is taken to be unchanged.
void review_public_messages(const program_types& before, const program_types& now, review& into) {
  const auto warn = [&](const std::string& path, const std::string& what) {
    into.warnings.push_back(absl::StrCat("HTTP callers of ", path, " may break: ", what));
  };
  const auto& forms = now.public_forms.value();
  for (auto [id, old_form] : before.public_forms.value_or(forms)) {
    const auto* old_type = before.find_handled(id);
    if (old_type == nullptr || before.retired.contains(id)) continue;
    if (!before.public_forms) old_form = {old_form.type_names, old_form.message_names};
    const bool is_served = forms.contains(id) && !now.retired.contains(id);
    for (const auto& path : lost_paths(old_form, is_served ? forms.at(id) : public_form()))
      warn(path, "it is no longer served");
    if (!is_served) continue;
    const auto& form = forms.at(id);
    for (const auto& what : breaks_in(*old_type, old_form, now, id))
      warn(path_of(form.type_names.front(), form.message_names.front()), what);
  }
}

// Protobuf knows a field by its number, and has no way to declare a former name.
void review_protobuf_names(const program_types& before, const program_types& now, review& into) {
  for_each_changed_type(before, now, [&](const auto& /*name*/, const schema& a, const schema& b) {
    for (const auto& [old_type, type, field] : codec::counterparts_in(a, b))
      for (const auto& [former, name] : renamed_between(old_type.message, type.message))
        into.warnings.push_back(absl::StrCat(type.detail, ": `", name, "` gets the values of `",
                                             codec::printable_name(former),
                                             "`, and HTTP callers must use the new name"));
  });
}

}  // namespace

// A front sends a request as its own program handles it, and a node does not write for a read.
std::string why_const_differs(const program_types& own, const program_types& other) {
  for (const auto& [id, is_read] : own.is_read)
    if (other.is_read.contains(id) && other.is_read.at(id) != is_read)
      return absl::StrCat(
          type_in(own, id).name, ": its handler has ", is_read ? "gained" : "lost",
          " `const`, so its requests would fail during the rollout; add a new message instead");
  return "";
}

review review_of(const actor_description& program, const command_format::predecessor& before) {
  const auto& own = program.types;
  const auto other = program_types::parse(before.description);
  if (!other) return {};
  review made{undeclared_renames(*other, own)};
  for (auto& finding : changed_initial_values(other->state, program))
    made.refusals.push_back(std::move(finding));
  review_public_messages(*other, own, made);
  review_protobuf_names(*other, own, made);
  // In a log of requests each replica runs the handlers, so nothing keeps the new state within the
  // old type.
  if (before.is_running && !program.logs_outcomes && before.keeps_its_version &&
      !other->check_covers_state(own.state).ok())
    made.warnings.push_back(
        own.state_name +
        ": its state has grown without a new version. If a handler uses that, this release "
        "cannot be rolled out node by node");
  return made;
}

}  // namespace troupe
