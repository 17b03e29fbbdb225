#include "actors/programs/library_machine.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "actors/command_format.h"
#include "actors/core/membership.h"
#include "actors/programs/actor_snapshot.h"
#include "actors/programs/description/own_request.h"
#include "actors/programs/handler.h"
#include "actors/protocol/messages/errors.h"
#include "actors/protocol/recorder/machine_activity.h"

namespace troupe {
namespace {

// The description of the program that has made a decision. Before cluster_version::initial_states
// only the types that it has changed are known to be of that program, since neither a rename nor a
// new initial value caused a decision.
std::string release_behind(const agreed_types& next, const library_state& before,
                           const program_types& own) {
  if (!next.release.empty()) return next.release;
  if (!before.agreed) return next.types.bytes();
  auto known = program_types::parse(before.predecessor).value_or(own);
  const auto& last = before.agreed->types;
  if (next.types.state != last.state) known.state = next.types.state;
  for (const auto& [id, type] : next.types.messages)
    if (const auto was = type_in(last, id); was.schema != type.schema || was.result != type.result)
      known.messages[id] = type;
  return known.bytes();
}

}  // namespace

std::string library_machine::refusal(const std::string& why, bool ends_with_rollout) {
  return error_result(ends_with_rollout ? rollout_error(why) : make_error(raft_errc::invalid, why));
}

library_machine::library_machine(const actor_description& program, log_context context)
    : program_(program), own_(std::make_shared<own_state>(context)) {
  if (!program.mistake.ok()) throw unfit_program(std::string(program.mistake.message()));
}

// The error for a message that needs a later machine version. The entry itself names that version,
// so programs that lack its handler give the same answer.
std::string library_machine::too_early(const message_entry& entry) const {
  return error_result(too_early_error(entry.since, context_.version.value));
}

// -- commands -------------------------------------------------------------------------------------

void library_machine::set_membership(const log_id& /*at*/, const core::membership& members) {
  if (members.founding()) context_.founding = members.founding().value;
}

void library_machine::begin_new_cluster(log_index last) {
  context_.at = last;
  agenda_.begin_life(last.value);
  context_.founding = 0;
  library_.clock.set_leader({});
}

// The first leader of a restored cluster begins with a core::outage_entry, unless it is of a
// release before 0.8.0. Then the time rises without one. The batch that `ctl recover` has put
// before it only repeats the old time, and decides nothing.
void library_machine::set_leader(leader_id leader, bool follows_outage) {
  if (follows_outage) agenda_.decide_hold(true);
  library_.clock.set_leader(leader);
  if (follows_outage) library_.clock.note_outage();
}

// Keys expire only when the time rises, so that a repeated call changes nothing.
//
// In a log of requests all replicas look keys up, so they keep the old rule until the clock begins.
// In one of outcomes only the leader does. So its keys survive an outage that ends with an upgrade,
// too.
void library_machine::set_time(log_time now) {
  const auto outage_ms = library_.clock.advance(now);
  if (library_.clock.has_begun() || program_.logs_outcomes) library_.keys.postpone(outage_ms);
  if (now > agenda_.now()) {
    library_.keys.expire(now);
    agenda_.decide_hold(false);
  }
  agenda_.set_time(now);
}

void library_machine::keep_key(const idempotency_table::record& write, std::string_view result) {
  library_.keys.add(write, result, agenda_.now());
  library_.clock.open_window(write.window_ms);
}

void library_machine::apply(log_index first, frames_view commands, frames& results) {
  for (const auto command : commands) {
    context_.at = std::exchange(first, first.next());
    machine_activity::on_entries(context_.at, context_.at);
    apply_one(command);
    results.add(result_);
  }
}

void library_machine::apply_one(std::string_view command) {
  result_.clear();
  const auto entry = parse_entry(command);
  if (!entry) {
    result_ = error_result(make_error(raft_errc::invalid));
  } else if (const auto own = own_entry_in(*entry)) {
    if (own->approved_for >= cluster_version::lives) agenda_.require(own->approved_for);
    if (own->has_envelope() || own->has_needed_approval()) apply_own(*own);
  } else {
    apply_request(*entry);
  }
}

// A command of an unknown kind gets an empty result.
void library_machine::apply_own(const own_entry& entry) {
  if (const auto* refused = entry.as<own_request::refused>()) {
    result_ = refusal(std::string(entry.payload), refused->ends_with_rollout != 0);
  } else if (entry.is<own_request::decision>()) {
    apply_decision(entry.payload);
  } else if (const auto* life = entry.as<own_request::name_life>()) {
    name_life(life->identity, entry.payload);
  } else if (const auto* pause = entry.as<own_request::pause_calls>()) {
    result_ = result_with(agenda_.pause_calls(pause->ms, context_.at));
  } else if (const auto* hold = entry.as<own_request::set_held>()) {
    result_ = result_with(uint64_t{agenda_.is_held() ? 1U : 0U});
    agenda_.set_held(hold->is_on != 0);
  }
}

void library_machine::name_life(uint64_t identity, std::string_view payload) {
  if (const auto after_id = codec::decode<uint64_t>(payload))
    agenda_.lives().name_later(*after_id, identity);
  result_.assign(1, value_follows);
}

bool library_machine::apply_envelope(const own_entry& entry) {
  if (!command_envelope_.open(entry, program_.types, context_.founding)) return false;
  envelope_at_ = context_.at;
  if (entry.is<own_request::types>()) result_ = command_envelope_.answer();
  if (entry.approved_for < cluster_version::envelopes) return false;
  agenda_.require(entry.approved_for);
  if (command_envelope_.content().spreads_ids) agenda_.spread_ids(codec::hash_of(entry.payload));
  if (entry.is<own_request::responses>()) {
    agenda_.lives().name_first(command_envelope_.content().source);
    result_.assign(1, value_follows);
  }
  return !command_envelope_.content().messages.empty() || entry.is<own_request::calls>();
}

void library_machine::apply_decision(std::string_view payload) {
  auto next = agreed_types::in_payload(payload);
  if (!next) return;
  if (const auto fit = check_program(program_, *next); !fit.ok())
    throw unfit_program(
        absl::StrCat("this program cannot read the cluster's agreed types, as of entry ",
                     context_.at.value, ": ", fit.message()));
  library_.set_predecessor(release_behind(*next, library_, program_.types), program_.types);
  const auto is_newly_retired = [this](const auto& type) {
    return !library_.agreed || !library_.agreed->retired.contains(type.first);
  };
  if (std::ranges::any_of(next->retired, is_newly_retired)) library_.retired_at = 0;
  if (next->bounds_callers) agenda_.callers().begin_forgetting(agenda_.now().value);
  if (next->cluster >= cluster_version::served_time) library_.clock.begin();
  // This walks all that is pending, which most decisions do not need.
  if (const auto& last = library_.agreed;
      !last || last->cluster != next->cluster ||
      codec::encode(last->types.messages) != codec::encode(next->types.messages))
    agenda_.follow(*next, program_.types);
  agenda_.checksum().follow(program_.types, next->types);
  library_.agreed = std::move(next);
  note_retirement();
}

// Sets `retired_at` to the current index once no pending timer, output, call or notice has a
// retired type, and resets it while one has. This scans everything that is pending, so it runs only
// for a decision, a snapshot or a query of the requirements. The index may therefore be later than
// necessary.
void library_machine::note_retirement(const pending_types* known) {
  if (!library_.agreed) return;
  const auto& retired = library_.agreed->retired;
  const auto is_known = [this](const auto& type) {
    return program_.types.find(type.first) != nullptr;
  };
  if (std::ranges::none_of(retired, is_known)) return;
  // `all` starts with the types of the timers, and the other types are merged into it.
  auto [all, outputs, calls, notices] = known != nullptr ? *known : agenda_.pending();
  for (const auto id : calls)
    if (!program_.is_late_response(id)) all.insert(program_.calls.at(id).response);
  for (auto* more : {&outputs, &calls, &notices}) all.merge(*more);
  if (std::ranges::any_of(all, [&](type_hash id) { return retired.contains(id); }))
    library_.retired_at = 0;
  else if (library_.retired_at == 0)
    library_.retired_at = context_.at.value;
}

// -- queries --------------------------------------------------------------------------------------

// A read changes nothing, so an exception in its handler only becomes an error for the caller.
void library_machine::query(std::string_view question, frames& results) {
  result_.clear();
  try {
    const auto entry = parse_entry(question);
    if (!entry || !answer(*entry)) result_ = error_result(make_error(raft_errc::invalid));
  } catch (const machine_storage_failure&) {
    throw;
  } catch (...) {
    result_ = error_result(error_of_exception());
  }
  results.add(result_);
}

bool library_machine::answer(message_entry entry) {
  const bool is_described = query_envelope_.take_message();
  if (const auto own = own_entry_in(entry)) {
    result_ = answer_own(*own);
    return !result_.empty();
  }
  if (auto why = machine_activity::hold_back(entry.id); !why.empty()) {
    result_ = error_result(make_error(raft_errc::busy, std::move(why)));
    return true;
  }
  machine_activity::on_handler(entry.id);
  result_ = refusal_of_read(entry, is_described);
  if (!result_.empty()) return true;
  const auto& to_own = query_envelope_.to_own();
  if (!is_described || to_own.keeps(entry.id)) return read(entry, result_);
  const auto converted = to_own.convert(entry.id, entry.body);
  if (!converted.ok()) {
    result_ = refusal(std::string(converted.status().message()), to_own.are_related(entry.id));
    return true;
  }
  entry.body = *converted;
  return read(entry, result_);
}

// Empty if the handler may run. Only a write brings a retired type back into the agreed ones, so a
// read is retired only while this program says so too.
std::string library_machine::refusal_of_read(const message_entry& entry, bool is_described) const {
  const auto& own = program_.types;
  const auto id = entry.id;
  if (own.is_read.contains(id) && !own.is_read.at(id))
    return refusal("its handler is `const` at the sender, but not at the node that answers",
                   /*ends_with_rollout=*/true);
  if (entry.since > context_.version) return too_early(entry);
  const auto& agreed = library_.agreed;
  const bool is_known = own.find_handled(id) != nullptr;
  if (agreed && own.retired.contains(id) && agreed->types.find(id) == nullptr)
    return refusal(type_in(own, id).name + " is retired");
  if (agreed && !is_known && agreed->retired.contains(id))
    return refusal(codec::printable_name(agreed->retired.at(id)) + " is retired");
  if (is_known || !is_described) return "";
  return refusal("the node that answers has no handler for it", /*ends_with_rollout=*/true);
}

std::string library_machine::answer_own(const own_entry& entry) {
  if (entry.is<own_request::types>())
    return query_envelope_.open(entry, program_.types, context_.founding) ? query_envelope_.answer()
                                                                          : "";
  if (entry.is<own_request::refused>()) return refusal(std::string(entry.payload));
  if (entry.is<own_request::pending_calls>())
    return result_with(
        pending_calls(codec::decode<wanted_calls>(entry.payload).value_or(wanted_calls())));
  if (entry.is<own_request::waiting_calls>())
    return result_with(agenda_.calls().backlogs(agenda_.now().value));
  if (entry.is<own_request::description>()) return program_.types.bytes();
  if (entry.is<own_request::last_decision>())
    return library_.agreed ? library_.agreed->command() : std::string(1, value_follows);
  if (entry.is<own_request::known_messages>()) {
    std::vector<type_hash> ids;
    ids.reserve(program_.messages.size());
    for (const auto& name : program_.messages) ids.push_back(id_of_name(name));
    return codec::encode(ids);
  }
  return entry.is<own_request::requirements>() ? result_with(requirements()) : "";
}

program_requirements library_machine::requirements() {
  const auto pending = agenda_.pending();
  note_retirement(&pending);
  program_requirements needs{library_.agreed, program_.types, pending, library_.retired_at};
  if (library_.agreed) needs.release = library_.agreed->release;
  return needs;
}

// The calls of a log of outcomes stay within its cluster, and its writes need them, so no hold
// stops them.
call_batches library_machine::pending_calls(const wanted_calls& asked) {
  call_batches found;
  if (!agenda_.pauses_calls() && (program_.logs_outcomes || !agenda_.is_held()))
    found = agenda_.calls().oldest(asked, agenda_.lives(), agenda_.now().value);
  found.problem = problem();
  found.takes_late_responses = !found.of_target.empty() && program_.logs_outcomes;
  return found;
}

// -- snapshots ------------------------------------------------------------------------------------

absl::Status library_machine::restore(snapshot_source& from) {
  return read_snapshot(program_, from,
                       [this](snapshot_parts parts) { return load(std::move(parts)); });
}

void library_machine::adopt(library_state loaded, log_index last) {
  library_ = std::move(loaded);
  if (library_.agreed) agenda_.checksum().follow(program_.types, library_.agreed->types);
  context_.at = own_->snapshot_at = last;
  command_envelope_.close();
}

void library_machine::note_snapshot() {
  note_retirement();
  own_->snapshot_at = context_.at;
}

// A node that joins may have dropped a retired type that this program still has. So those entries
// are purged as soon as a snapshot has them.
log_index library_machine::unreadable_up_to() const {
  const bool lacks_type = library_.agreed && library_.agreed->retires_unknown_type(program_.types);
  return log_index(
      lacks_type || library_.retired_at <= own_->snapshot_at.value ? library_.retired_at : 0);
}

}  // namespace troupe
