#include "actors/programs/agreement/type_agreement.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "actors/programs/agreement/release_review.h"
#include "actors/programs/description/initial_values.h"
#include "actors/programs/description/renames.h"
#include "proto/check.h"
#include "storage/try.h"

namespace troupe {
namespace {

// Fails if the programs have versions of a type of which neither covers the other.
absl::Status check_reconcilable(const program_types& own, const program_types& other) {
  for (const auto& [id, type] : other.messages)
    if (own.find(id) != nullptr && !own.check_covers(id, type).ok())
      TROUPE_TRY(other.check_covers(id, *own.find(id)));
  if (own.check_covers_state(other.state).ok()) return absl::OkStatus();
  return other.check_covers_state(own.state);
}

// Why a member that can read the leader's types would give them another meaning; empty if it would
// not. That member exits when the log has the leader's program, so it must not become a voter.
std::string other_meaning_at(const program_types& other, const actor_description& own) {
  if (const auto renames = undeclared_renames(own.types, other); !renames.empty())
    return renames.front();
  if (const auto values = changed_initial_values(other.state, own); !values.empty())
    return values.front();
  return why_const_differs(other, own.types);
}

}  // namespace

type_agreement::type_agreement(const actor_description& own, const command_format::readers& members)
    : own_(&own),
      has_all_(members.has_all),
      may_switch_(members.may_switch),
      cluster_(members.cluster),
      version_(members.version),
      agreed_(agreed_types::in(members.decision)) {
  const auto own_description = members.descriptions.empty() ? "" : own.types.bytes();
  for (const auto& [id, description] : members.descriptions) {
    if (description == own_description) continue;
    auto types = program_types::parse(description);
    TROUPE_CHECK(types, "a member whose description cannot be read runs another program");
    const auto fit =
        agreed_ ? check_covers(*types, *agreed_) : check_reconcilable(own.types, *types);
    auto why = fit.ok() ? "" : absl::StrCat("its program cannot read ", fit.message());
    if (why.empty() && cluster_ >= cluster_version::initial_states)
      why = other_meaning_at(*types, own);
    if (why.empty())
      others_.push_back({id, *std::move(types)});
    else
      refused_[id] = std::move(why);
  }
}

command_format::member_review type_agreement::review() const {
  for (const auto& m : others_)
    if (const auto field = other_initial_value(m.types); !field.empty())
      return {refused_,
              absl::StrCat("node ", m.id.value, " may come to another state: ", field,
                           " has another initial value there"),
              !agreed_};
  return {refused_, "", !agreed_};
}

// Names a field to which `other` gives another initial value than the leader; empty if there is
// none. The log has every agreed field of a message. Each program fills in the remaining fields,
// and those of a new state, by itself, so different initial values can make the replicas diverge.
std::string type_agreement::other_initial_value(const program_types& other) const {
  std::map<type_hash, std::string> logged{{own_message, ""}};
  if (agreed_)
    for (const auto& [id, type] : agreed_->types.messages) logged[id] = type.schema;
  for (const auto& [id, schema] : logged) {
    const auto here = type_in(own_->types, id), there = type_in(other, id);
    if (here.schema.empty() || there.schema.empty()) continue;
    const auto field = codec::conversion::other_initial_value(schema, here.schema, there.schema);
    if (!field.empty()) return here.name + ": " + field;
  }
  return "";
}

// The types of the leader, followed by those in others().
std::vector<const program_types*> type_agreement::programs() const {
  std::vector<const program_types*> all{&own_->types};
  for (const auto& m : others_) all.push_back(&m.types);
  return all;
}

// One member's version of the type, which all others cover. Each member covers the agreed one, so
// the result does too.
absl::StatusOr<message_type> type_agreement::common_type(type_hash id) const {
  const auto all = programs();
  const auto& name = own_->types.messages.at(id).name;
  const bool is_agreed = agreed_ && agreed_->types.find(id) != nullptr;
  if (!is_agreed &&
      std::ranges::any_of(all, [id](const auto* p) { return p->retired.contains(id); }))
    return absl::FailedPreconditionError(name + " is retired");
  for (const auto* candidate : all) {
    const auto* type = candidate->find(id);
    const auto covers = [&](const auto* p) { return p->check_covers(id, *type).ok(); };
    if (type != nullptr && std::ranges::all_of(all, covers)) return *type;
  }
  return absl::UnavailableError("the members have no version of " + name + " in common");
}

void type_agreement::note_first_schema(type_hash id, const std::string& before,
                                       const std::string& next) {
  if (!before.empty() && before != next) agreed_->first_schemas.emplace(id, before);
}

void type_agreement::adopt(type_hash id, message_type type) {
  TROUPE_CHECK(agreed_, "only the first decision comes before any type is widened");
  auto& known = agreed_->types.messages[id];
  note_first_schema(id, known.schema, type.schema);
  known = std::move(type);
  agreed_->retired.erase(id);
}

void type_agreement::widen_all() {
  agreed_->version = version_.value;
  agreed_->types.state_name = own_->types.state_name;
  for (const auto& [id, own] : own_->types.messages)
    if (auto common = common_type(id); common.ok()) adopt(id, *std::move(common));
  if (const auto state = common_state()) adopt_state(*state);
}

// One member's schema of the state, which all others cover.
std::optional<std::string> type_agreement::common_state() const {
  const auto all = programs();
  const auto is_common = [&](const program_types* candidate) {
    return std::ranges::all_of(
        all, [&](const auto* p) { return p->check_covers_state(candidate->state).ok(); });
  };
  const auto common = std::ranges::find_if(all, is_common);
  return common != all.end() ? std::optional((*common)->state) : std::nullopt;
}

void type_agreement::adopt_state(const std::string& schema) {
  note_first_schema(own_message, agreed_->types.state, schema);
  agreed_->types.state = schema;
}

absl::Status type_agreement::widen_state(const test& suffices) {
  const auto wider = common_state().value_or(agreed_->types.state);
  auto fit = suffices({own_->types.state_name, wider, ""});
  if (fit.ok()) adopt_state(wider);
  const auto lacking = std::ranges::find_if(others_, [this](const member& m) {
    return !m.types.check_covers_state(own_->types.state).ok();
  });
  if (fit.ok() || lacking == others_.end()) return fit;
  return absl::FailedPreconditionError(
      absl::StrCat("node ", lacking->id.value, ": ", fit.message()));
}

// A type gets its first version at once. Before cluster version 5 all types followed the machine
// version, so that is the one which its stored values have.
bool type_agreement::raise_keyed_versions() {
  const auto before = agreed_->keyed_versions;
  const auto all = programs();
  for (const auto& keyed : own_->types.keyed) {
    const auto& name = keyed.first;
    if (!std::ranges::all_of(all, [&](const auto* p) { return p->keyed.contains(name); })) continue;
    auto common = version_.value;
    for (const auto* p : all) common = std::min(common, p->keyed.at(name).second);
    auto& version = agreed_->keyed_versions.emplace(name, common).first->second;
    if (may_switch_ && refused_.empty()) version = std::max(version, common);
  }
  return agreed_->keyed_versions != before;
}

bool type_agreement::retire() {
  const auto all = programs();
  bool has_changed = false;
  for (const auto id : own_->types.retired) {
    if (!std::ranges::all_of(all, [id](const auto* p) { return p->retired.contains(id); }))
      continue;
    const auto type = agreed_->types.messages.extract(id);
    if (!type) continue;
    agreed_->retired[id] = type.mapped().name;
    agreed_->first_schemas.erase(id);
    has_changed = true;
  }
  return has_changed;
}

// A keyed type is retired while its listing is, although no write may have agreed on that. So a
// rollback of any member ends the erasure, and the next attempt needs all members again.
bool type_agreement::retire_keyed_types() {
  const auto all = programs();
  bool has_changed = false;
  for (const auto& [keyed, versions] : own_->types.keyed) {
    const auto listing = keyed + listing_suffix;
    const auto id = id_of_name(listing);
    if (!std::ranges::all_of(all, [id](const auto* p) { return p->retired.contains(id); }))
      has_changed |= agreed_->retired.erase(id) != 0;
    else if (has_all_)
      has_changed |= agreed_->retired.emplace(id, listing).second;
  }
  return has_changed;
}

// A new machine version widens all types at once. Widening only on demand keeps a rollback
// possible, but after a switch of the version no member can return to an earlier program anyway.
//
// No outcome can be logged without agreed types, so there the first decision waits for no member.
bool type_agreement::catch_up() {
  if (!agreed_ && !has_all_ && !own_->logs_outcomes) return false;
  bool has_changed = !agreed_ || (has_all_ && agreed_->version < version_.value);
  if (!agreed_) agreed_.emplace();
  if (has_changed) widen_all();
  if (has_all_) has_changed |= retire();
  has_changed |= retire_keyed_types();
  has_changed |= std::exchange(agreed_->cluster, cluster_) != cluster_;
  if (cluster_ >= cluster_version::initial_states) {
    const auto release = own_->types.bytes();
    has_changed |= std::exchange(agreed_->release, release) != release;
  }
  return raise_keyed_versions() || has_changed;
}

// The handler of the widened message may use new types for timers, outputs and the like. No request
// would ever cause a decision for those types, so they are added in the same decision.
absl::Status type_agreement::widen(type_hash id, const test& suffices) {
  TROUPE_TRY_LET(auto wider, common_type(id));
  TROUPE_TRY(suffices(wider));
  adopt(id, std::move(wider));
  if (!has_all_) return absl::OkStatus();
  for (const auto& [other, type] : own_->types.messages) {
    const bool is_request = std::ranges::find(own_->messages, type.name) != own_->messages.end();
    if (is_request || agreed_->types.find(other) != nullptr) continue;
    if (auto common = common_type(other); common.ok()) adopt(other, *std::move(common));
  }
  return absl::OkStatus();
}

bool type_agreement::begin_bounding_callers() {
  return agreed_ && !std::exchange(agreed_->bounds_callers, true);
}

}  // namespace troupe
