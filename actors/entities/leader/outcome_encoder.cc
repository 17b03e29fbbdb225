#include "actors/entities/leader/outcome_encoder.h"

#include "absl/strings/str_cat.h"
#include "storage/try.h"

namespace troupe::entity_detail {
namespace {

absl::StatusOr<codec::conversion> conversion_to(const std::string& agreed, const std::string& own,
                                                const std::string& name) {
  if (agreed.empty()) return absl::FailedPreconditionError(name + ": it has no such type");
  return agreed == own ? codec::conversion() : conversion_for_log(own, {name, agreed, ""});
}

// Leaves the bytes as they are if it fails. The value begins at `offset`.
absl::Status convert_in_place(const absl::StatusOr<codec::conversion>& how, std::string& bytes,
                              size_t offset = 0) {
  if (!how.ok() || how->keeps_bytes()) return how.status();
  TROUPE_TRY_LET(const auto value, (*how)(std::string_view(bytes).substr(offset)));
  bytes.resize(offset);
  bytes += value;
  return absl::OkStatus();
}

}  // namespace

outcome_encoder::outcome_encoder(const shard_program& program, command_format::readers members)
    : program_(program),
      agreement_(program.description(), members),
      filter_(program.description(), {}, with_decide(members)) {
  if (agreement_.catch_up()) decision_ = agreement_.agreed()->command();
  using part = translator::part;
  const auto own = all_types_of(program.description().types, part::result);
  for (const auto& [id, types] : agreement_.others())
    others_.push_back({id, {own, types, part::client_result}, {own, types, part::result}});
}

const command_format::readers& outcome_encoder::with_decide(command_format::readers& members) {
  members.decide = [this](std::string command) { decision_ = std::move(command); };
  return members;
}

absl::Status outcome_encoder::encode(entity_outcome& o) {
  if (o.state.how == state_change::kind::whole)
    TROUPE_TRY(encode_state(o.entity.type, o.state.bytes));
  for (auto& effect : o.effects) TROUPE_TRY(encode_effect(effect));
  if (o.event && o.event->retry && o.event->fired == 0) return encode_effect(*o.event->retry);
  return absl::OkStatus();
}

absl::Status outcome_encoder::check_result(const addressed_message& request,
                                           std::string_view result) const {
  const auto& own = program_.description();
  const auto id = request.entry.id;
  for (const auto& [member, for_clients, for_entities] : others_) {
    if (request.is_from_entity() && own.unhandled_responses.contains(own.calls.at(id).response))
      break;
    const auto& reader = request.is_from_entity() ? for_entities : for_clients;
    if (const auto read = reader.convert_result(id, result); !read.ok())
      return absl::UnavailableError(
          absl::StrCat("node ", member.value, " cannot read ", read.status().message()));
  }
  return absl::OkStatus();
}

absl::Status outcome_encoder::encode_state(type_hash type, std::string& state) {
  const auto& own = program_.at(type);
  const auto into = [&](const std::string& of_shard) {
    return conversion_to(schema_of_entity(of_shard, own.name), own.schema, own.name);
  };
  if (!states_.contains(type)) states_[type] = into(agreement_.agreed()->types.state);
  if (convert_in_place(states_[type], state).ok()) return absl::OkStatus();
  return decide_after(agreement_.widen_state(
      [&](const message_type& wider) { return convert_in_place(into(wider.schema), state); }));
}

absl::Status outcome_encoder::encode_effect(entity_effect& effect) {
  const auto entry = parse_entry(effect.entry).value_or(message_entry{});
  const auto& own = program_.description().types.messages.at(entry.id);
  const auto& agreed = *agreement_.agreed();
  const auto* logged = agreed.types.find(entry.id);
  if (logged == nullptr && (agreed.retired.contains(entry.id) ||
                            program_.description().types.retired.contains(entry.id))) {
    // A member may have dropped the type already.
    for (const auto& member : agreement_.others())
      TROUPE_TRY(member.types.check_covers(entry.id, own));
    effect.schema = own.schema;
    return absl::OkStatus();
  }
  return encode_value(entry.id, effect.entry, effect.entry.size() - entry.body.size());
}

absl::Status outcome_encoder::encode_row(type_hash type, std::string& row) {
  return encode_value(type, row, 0);
}

absl::Status outcome_encoder::encode_value(type_hash id, std::string& bytes, size_t offset) {
  const auto into = [&](const message_type* logged) {
    const auto& own = program_.description().types.messages.at(id);
    return conversion_to(logged != nullptr ? logged->schema : "", own.schema, own.name);
  };
  if (!messages_.contains(id)) messages_[id] = into(agreement_.agreed()->types.find(id));
  if (convert_in_place(messages_[id], bytes, offset).ok()) return absl::OkStatus();
  return decide_after(agreement_.widen(id, [&](const message_type& wider) {
    return convert_in_place(into(&wider), bytes, offset);
  }));
}

absl::Status outcome_encoder::decide_after(const absl::Status& widened) {
  if (!widened.ok())
    return absl::FailedPreconditionError(
        absl::StrCat("a member could not read what the handler has made: ", widened.message()));
  decision_ = agreement_.agreed()->command();
  return absl::AbortedError("the agreed types change");
}

}  // namespace troupe::entity_detail
