#include "actors/programs/description/agreed_types.h"

#include <algorithm>
#include <functional>
#include <tuple>

#include "absl/strings/str_cat.h"
#include "actors/programs/description/own_request.h"
#include "actors/programs/description/renames.h"
#include "storage/try.h"

namespace troupe {
namespace {

using codec::conversion;

absl::Status field_error(const message_type& type, const std::string& field, const char* why) {
  return absl::FailedPreconditionError(
      absl::StrCat(codec::printable_name(type.name), ": ", field, why));
}

// Entries and snapshots that were written with `oldest` lack the fields that were appended since,
// and get the program's initial values for them. If these differed between `before` and `own`, two
// members would read the same entry differently.
absl::Status check_same_initial_values(const std::string& oldest, const std::string& before,
                                       const message_type& own) {
  const auto field = conversion::other_initial_value(oldest, before, own.schema);
  if (field.empty()) return absl::OkStatus();
  return field_error(
      own, field,
      " has another initial value than before, and older data lacks the field. Keep the value");
}

// For the same reason a field that the program appends must not begin with a random number or the
// time. `again` is a second description of the type, in which such a field has another value.
absl::Status check_new_fields_are_constant(const message_type& agreed, const message_type& own,
                                           const auto& again) {
  const bool has_changed = !agreed.schema.empty() && agreed.schema != own.schema;
  if (!has_changed) return absl::OkStatus();
  const auto field = conversion::other_initial_value(agreed.schema, own.schema, again().schema);
  if (field.empty()) return absl::OkStatus();
  return field_error(
      own, field,
      " is new, and has no constant initial value. Set it in a handler or in `migrate`");
}

// A timer, output, call or notice that waits in the state must still be delivered. So the program
// must list its type in that `role`, and be able to convert it.
absl::Status check_pending_type(const actor_description& program, const program_types& written,
                                type_hash id, const char* role, bool is_listed) {
  const auto* before = written.find(id);
  const auto name = before != nullptr ? codec::printable_name(before->name)
                                      : absl::StrCat("type ", absl::Hex(id, absl::kZeroPad8));
  if (!is_listed)
    return absl::FailedPreconditionError(
        absl::StrCat(name, ": it is pending as ", role, ", and the program does not list it"));
  if (before == nullptr) return absl::OkStatus();
  return conversion::between(before->schema, program.types.find(id)->schema, name).status();
}

// The program must be able to load the state of the running member. A state without a schema
// streams its own snapshots, so nothing is known about it.
absl::Status check_can_load_state(const actor_description& program, const program_types& running) {
  const auto& own = program.types;
  if (own.state.empty() || running.state.empty()) return absl::OkStatus();
  return conversion::between(running.state, own.state, own.state_name).status();
}

// A field that `earlier` has beyond the agreed types is not logged while it has its initial value.
absl::Status check_unlogged_fields(const program_types& program, const agreed_types& agreed,
                                   const program_types& earlier) {
  const auto check = [&](type_hash id) {
    const auto logged = type_in(agreed.types, id).schema;
    if (logged.empty()) return absl::OkStatus();
    return check_same_initial_values(logged, type_in(earlier, id).schema, type_in(program, id));
  };
  for (const auto& [id, type] : agreed.types.messages) TROUPE_TRY(check(id));
  return check(own_message);
}

// Types that `program` lacks cannot be pending at a member that runs it.
bool has_retired_type(const program_types& program, const agreed_types& agreed) {
  return std::ranges::any_of(agreed.retired,
                             [&](const auto& type) { return program.find(type.first) != nullptr; });
}

}  // namespace

message_type type_in(const program_types& program, type_hash id) {
  if (id == own_message) return {program.state_name, program.state, ""};
  return program.find(id) != nullptr ? *program.find(id) : message_type();
}

std::optional<agreed_types> agreed_types::in(std::string_view command) {
  const auto entry = parse_entry(command);
  const auto own = entry ? own_entry_in(*entry) : std::nullopt;
  if (!own || !own->is<own_request::decision>()) return std::nullopt;
  return in_payload(own->payload);
}

std::optional<agreed_types> agreed_types::in_payload(std::string_view payload) {
  agreed_types found;
  if (auto parts = std::tie(found, found.cluster, found.keyed_versions, found.release);
      codec::reader(payload).get_all(parts))
    return found;
  found = {};
  auto parts = std::tie(found, found.cluster, found.keyed_versions);
  if (codec::reader(payload).get_all(parts)) return found;
  return codec::decode<agreed_types>(payload);
}

// A decision without a cluster version comes from an old log, and is only told to the leader.
std::string agreed_types::command() const {
  const auto payload = release.empty()
                           ? codec::encode(std::tie(*this, cluster, keyed_versions))
                           : codec::encode(std::tie(*this, cluster, keyed_versions, release));
  return bytes_of({own_request::decision{}, payload, cluster});
}

bool agreed_types::retires_unknown_type(const program_types& program) const {
  return std::ranges::any_of(retired,
                             [&](const auto& type) { return program.find(type.first) == nullptr; });
}

absl::Status check_covers(const program_types& program, const agreed_types& agreed) {
  if (program.is_other_than(agreed.types)) return program.can_read(agreed.types);
  for (const auto& [id, type] : agreed.types.messages) TROUPE_TRY(program.check_covers(id, type));
  TROUPE_TRY(program.check_covers_state(agreed.types.state));
  for (const auto& [id, first] : agreed.first_schemas)
    TROUPE_TRY(
        check_same_initial_values(first, type_in(agreed.types, id).schema, type_in(program, id)));
  // An old decision may have a version that the program has dropped, which harms no replay.
  keyed_version_ranges reached;
  for (const auto& [name, version] : agreed.keyed_versions) reached[name] = {UINT64_MAX, version};
  return check_keyed_versions(program, reached);
}

absl::Status check_keyed_versions(const program_types& program, const keyed_version_ranges& used) {
  for (const auto& [name, own] : program.keyed) {
    if (!used.contains(name)) continue;
    const auto [oldest, newest] = used.at(name);
    if (oldest >= own.first && newest <= own.second) continue;
    return absl::FailedPreconditionError(
        absl::StrCat(codec::printable_name(name), ": the data has version ",
                     newest > own.second ? newest : oldest, ", and the program supports ",
                     version_range(own.first, own.second).text()));
  }
  return absl::OkStatus();
}

absl::Status check_program(const actor_description& program, const agreed_types& agreed) {
  TROUPE_TRY(with_advice(check_covers(program.types, agreed), agreed.types, program.types));
  for (const auto& [id, describe] : program.describe_again)
    TROUPE_TRY(check_new_fields_are_constant(type_in(agreed.types, id), type_in(program.types, id),
                                             describe));
  return absl::OkStatus();
}

absl::Status check_pending(const actor_description& program, const pending_types& pending,
                           const program_types& written) {
  const auto check = std::bind_front(check_pending_type, std::cref(program), std::cref(written));
  for (const auto id : pending.timers)
    TROUPE_TRY(check(id, "a timer or event", program.types.find_handled(id) != nullptr));
  for (const auto id : pending.outputs)
    TROUPE_TRY(check(id, "an output", program.outputs.contains(id)));
  for (const auto id : pending.calls)
    TROUPE_TRY(check(id, "a call", program.calls.contains(id) || program.is_late_response(id)));
  for (const auto id : pending.notices)
    TROUPE_TRY(check(id, "a notice", program.notices.contains(id)));
  return absl::OkStatus();
}

absl::Status check_requirements(const actor_description& program,
                                const program_requirements& needs) {
  const auto& own = program.types;
  TROUPE_TRY(needs.agreed ? check_program(program, *needs.agreed) : own.can_read(needs.running));
  TROUPE_TRY(check_pending(program, needs.pending, needs.running));
  TROUPE_TRY(check_keyed_versions(own, needs.keyed));
  const bool drops_a_type = needs.agreed && needs.agreed->retires_unknown_type(own);
  if (drops_a_type && needs.retired_at == 0 && has_retired_type(needs.running, *needs.agreed))
    return absl::FailedPreconditionError("no type can be dropped while a retired one is pending");
  if (needs.agreed) {
    const auto last = program_types::parse(needs.release).value_or(needs.running);
    TROUPE_TRY(check_unlogged_fields(own, *needs.agreed, last));
  }
  return check_can_load_state(program, needs.running);
}

}  // namespace troupe
