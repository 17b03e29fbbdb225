#include "actors/programs/agreement/message_check.h"

#include "absl/strings/str_cat.h"
#include "storage/try.h"

namespace troupe {

message_check::message_check(const std::string& types, const actor_description& own,
                             const type_agreement& members)
    : own_(&own), members_(&members), to_own_(types, own.types) {
  for (const auto& m : members.others()) to_others_.emplace_back(types, m.types);
  for (const auto& [id, used] : codec::decode<used_types>(types).value_or(used_types())) {
    const auto* type = own.types.find_handled(id);
    as_own_[id] = type != nullptr && type->schema == used.schema;
  }
}

absl::Status message_check::at_all(const message_entry& entry) const {
  if (!is_as_own(entry.id)) TROUPE_TRY(at_leader(entry));
  for (size_t i = 0; i < to_others_.size(); ++i) {
    const auto& m = members_->others()[i];
    if (m.types.find(entry.id) == nullptr) TROUPE_TRY(check_not_retired(entry.id));
    if (const auto there = at_member(m.types, to_others_[i], entry); !there.ok())
      return absl::UnavailableError(
          absl::StrCat("node ", m.id.value, " cannot read ", there.message()));
  }
  return absl::OkStatus();
}

absl::Status message_check::check_not_retired(type_hash id) const {
  const auto* agreed = members_->agreed();
  if (agreed == nullptr || !agreed->retired.contains(id)) return absl::OkStatus();
  return absl::FailedPreconditionError(codec::printable_name(agreed->retired.at(id)) +
                                       " is retired");
}

absl::Status message_check::at_leader(const message_entry& entry) const {
  const auto* own = own_->types.find_handled(entry.id);
  if (own == nullptr && entry.since) return absl::OkStatus();
  if (own == nullptr) {
    TROUPE_TRY(check_not_retired(entry.id));
    return absl::UnavailableError(absl::StrCat("the leader has no handler for message ",
                                               absl::Hex(entry.id, absl::kZeroPad8)));
  }
  auto body = absl::StatusOr<std::string>(std::string(entry.body));
  if (!to_own_.keeps(entry.id)) body = to_own_.convert(entry.id, entry.body);
  if (!body.ok())
    return {to_own_.are_related(entry.id) ? absl::StatusCode::kUnavailable
                                          : absl::StatusCode::kFailedPrecondition,
            absl::StrCat("the leader cannot read ", body.status().message())};
  if (own_->is_readable.at(entry.id)(*body)) return absl::OkStatus();
  return absl::FailedPreconditionError(
      absl::StrCat("the leader cannot read ", own->name, ": the bytes do not fit its fields"));
}

absl::Status message_check::at_member(const program_types& types, const translator& to_member,
                                      const message_entry& entry) const {
  const auto* own = own_->types.find_handled(entry.id);
  const auto* theirs = types.find_handled(entry.id);
  // A message with a version is refused by all members alike until all have its handler.
  if (theirs == nullptr && entry.since) return absl::OkStatus();
  if (theirs == nullptr)
    return absl::FailedPreconditionError((own != nullptr ? own->name : "") +
                                         ": it has no such handler");
  if (is_described(entry.id))
    return to_member.keeps(entry.id) ? absl::OkStatus()
                                     : to_member.convert(entry.id, entry.body).status();
  if (own == nullptr) return absl::OkStatus();
  TROUPE_TRY_LET(const auto how,
                 codec::conversion::between(own->schema, theirs->schema, own->name));
  const auto converted = how(entry.body);
  if (converted.ok() && *converted == entry.body) return absl::OkStatus();
  return absl::FailedPreconditionError(own->name + " from a client without descriptions");
}

}  // namespace troupe
