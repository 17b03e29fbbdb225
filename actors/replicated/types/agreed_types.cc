#include "actors/replicated/types/agreed_types.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "storage/try.h"

namespace troupe {
namespace {

using codec::conversion;

absl::Status unless_empty(const std::string& field, const message_type& of, const char* why) {
  if (field.empty()) return absl::OkStatus();
  return absl::FailedPreconditionError(
      absl::StrCat(codec::printable_name(of.name), ": ", field, why));
}

}  // namespace

message_type type_in(const program_types& program, type_hash id) {
  if (id == own_message) return {program.state_name, program.state, ""};
  return program.find(id) != nullptr ? *program.find(id) : message_type();
}

std::optional<agreed_types> agreed_types::in(std::string_view command) {
  const auto entry = parse_entry(command);
  const auto own = entry ? own_entry_in(*entry) : std::nullopt;
  if (!own || own->request.what != own_request::kind::decision) return std::nullopt;
  return codec::decode<agreed_types>(own->payload);
}

// Types alone change no result, so an older release may skip them.
std::string agreed_types::command() const {
  return bytes_of({{own_request::kind::decision},
                   codec::encode(*this),
                   bounds_callers ? own_entry_id::since_0_5 : own_entry_id::any});
}

bool agreed_types::retires_unknown_type(const program_types& program) const {
  return std::ranges::any_of(retired,
                             [&](const auto& type) { return program.find(type.first) == nullptr; });
}

absl::Status check_covers(const program_types& program, const agreed_types& agreed) {
  if (program.is_other_than(agreed.types)) return program.can_read(agreed.types);
  for (const auto& [id, type] : agreed.types.messages) TROUPE_TRY(program.check_covers(id, type));
  TROUPE_TRY(program.check_covers_state(agreed.types.state));
  for (const auto& [id, first] : agreed.first_schemas) {
    const auto own = type_in(program, id);
    TROUPE_TRY(unless_empty(
        conversion::other_initial_value(first, type_in(agreed.types, id).schema, own.schema), own,
        " has another initial value than before"));
  }
  return absl::OkStatus();
}

absl::Status check_program(const actor_description& program, const agreed_types& agreed) {
  TROUPE_TRY(check_covers(program.types, agreed));
  for (const auto& [id, describe] : program.describe_again) {
    const auto own = type_in(program.types, id), known = type_in(agreed.types, id);
    if (known.schema.empty() || known.schema == own.schema) continue;
    TROUPE_TRY(
        unless_empty(conversion::other_initial_value(known.schema, own.schema, describe().schema),
                     own, " is new, and has no constant initial value"));
  }
  return absl::OkStatus();
}

absl::Status check_pending(const actor_description& program, const pending_types& pending,
                           const program_types& written) {
  const auto check = [&](const char* role, const std::set<type_hash>& ids,
                         auto has) -> absl::Status {
    for (const auto id : ids) {
      const auto* before = written.find(id);
      const auto name = before != nullptr ? codec::printable_name(before->name)
                                          : absl::StrCat("type ", absl::Hex(id, absl::kZeroPad8));
      if (!has(id))
        return absl::FailedPreconditionError(
            absl::StrCat(name, ": it is pending as ", role, ", and the program does not list it"));
      if (before != nullptr)
        TROUPE_TRY(
            conversion::between(before->schema, program.types.find(id)->schema, name).status());
    }
    return absl::OkStatus();
  };
  TROUPE_TRY(check("a timer or event", pending.timers,
                   [&](auto id) { return program.types.find_handled(id) != nullptr; }));
  TROUPE_TRY(
      check("an output", pending.outputs, [&](auto id) { return program.outputs.contains(id); }));
  TROUPE_TRY(check("a call", pending.calls, [&](auto id) { return program.calls.contains(id); }));
  return check("a notice", pending.notices, [&](auto id) { return program.notices.contains(id); });
}

absl::Status check_requirements(const actor_description& program,
                                const program_requirements& needs) {
  const auto& own = program.types;
  TROUPE_TRY(needs.agreed ? check_program(program, *needs.agreed) : own.can_read(needs.running));
  TROUPE_TRY(check_pending(program, needs.pending, needs.running));
  if (needs.agreed && needs.agreed->retires_unknown_type(own) && needs.retired_at == 0)
    return absl::FailedPreconditionError("no type can be dropped while a retired one is pending");
  if (own.state.empty() || needs.running.state.empty()) return absl::OkStatus();
  TROUPE_TRY(conversion::between(needs.running.state, own.state, own.state_name).status());
  // A program that has always computed a value is not refused for that.
  if (own.state != program.describe_again.at(own_message)().schema) return absl::OkStatus();
  return unless_empty(conversion::other_initial_value("", needs.running.state, own.state),
                      type_in(own, own_message), " has another initial value than before");
}

}  // namespace troupe
