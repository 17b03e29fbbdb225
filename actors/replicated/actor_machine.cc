#include "actors/replicated/actor_machine.h"

#include <algorithm>
#include <stdexcept>

#include "absl/strings/str_cat.h"
#include "actors/core/membership.h"
#include "actors/protocol/messages/errors.h"
#include "actors/protocol/recorder/machine_activity.h"
#include "actors/replicated/actor_snapshot.h"
#include "actors/replicated/agreement/actor_format.h"
#include "actors/replicated/typed_state.h"
#include "actors/replicated/types/own_request.h"
#include "caf/sec.hpp"
#include "storage/try.h"

namespace troupe {
namespace {

std::string refusal(std::string why) {
  return error_result(make_error(raft_errc::invalid, std::move(why)));
}

// The calls or responses of one envelope that get to their handlers. They are consecutive.
struct handled_messages {
  void add(uint64_t id) {
    if (count++ == 0) ids.first = id;
    ids.second = id;
  }

  feed_notes::id_range ids;
  size_t count = 0;
};

std::string refusal_of(caller_table::admission why) {
  if (why == caller_table::admission::full) return refusal("the target has too many callers");
  return refusal("the target has forgotten an idle caller that may have sent these calls before");
}

client sender_in(const types_envelope& e, size_t position) {
  if (position >= e.senders.size() || e.senders[position] == 0) return {};
  return {e.source, e.senders[position], e.client_timeout_ms};
}

}  // namespace

caf::message response_of_error(const request_result& r) {
  return caf::make_message(r.code != raft_errc::none ? make_error(r.code)
                                                     : error_in(*r.results.begin()));
}

caf::error error_of_exception() {
  std::string what = "an exception that is no std::exception";
  try {
    throw;
  } catch (const std::exception& e) {
    what = e.what();
  } catch (...) {  // NOLINT(bugprone-empty-catch): it has no text of its own
  }
  machine_activity::log_exception(what);
  return make_error(caf::sec::runtime_error, what);
}

// Decodes the entry's envelope into `into`, or returns false. The envelope's answer has the schemas
// of those results that differ from what the sender expects, so that the sender can convert them.
bool actor_machine::open(const own_entry& entry, open_envelope& into) const {
  auto next = codec::decode<types_envelope>(entry.payload);
  into.count = next ? entry.described() : 0;
  if (!next) return false;
  if (next->types != into.what.types || into.answer.empty()) {
    into.to_own = translator(next->types, own_types());
    used_types results;
    for (const auto& [id, used] : codec::decode<used_types>(next->types).value_or(used_types()))
      if (const auto* own = own_types().find_handled(id);
          own != nullptr && codec::hash_of(own->result) != used.expected_result)
        results[id] = {own->result};
    into.answer = results.empty() ? "" : codec::encode(results);
    into.answer = result_with(types_envelope{.source = founding_, .types = into.answer});
  }
  into.what = *std::move(next);
  return true;
}

// -- commands -------------------------------------------------------------------------------------

void actor_machine::set_membership(const log_id& /*at*/, const core::membership& members) {
  if (members.founding()) set_founding(members.founding().value);
}

void actor_machine::begin_new_cluster(log_index last) {
  at_ = last;
  agenda_.begin_life(last.value);
  set_founding(0);
}

// The cached answers to envelopes contain the founding id. They are cleared, or clients would still
// get the old id and not notice a new life.
void actor_machine::set_founding(uint64_t founding) {
  founding_ = founding;
  on_founding(founding);
  commands_.answer.clear();
  queries_.answer.clear();
}

void actor_machine::apply(log_index first, frames_view commands, frames& results) {
  for (const auto command : commands) {
    at_ = std::exchange(first, first.next());
    machine_activity::on_entries(at_, at_);
    apply_one(command);
    results.add(result_);
  }
}

void actor_machine::apply_one(std::string_view command) {
  const auto entry = parse_entry(command);
  if (!entry)
    result_ = error_result(make_error(raft_errc::invalid));
  else if (const auto own = own_entry_in(*entry))
    apply_own(*own);
  else
    apply_request(*entry);
}

// Returns whether a handler has got it.
bool actor_machine::apply_request(const message_entry& entry) {
  if (entry.since > version_ || agenda_.is_full()) {
    decline(entry.since > version_ ? too_early(entry) : full_machine_result());
    return false;
  }
  // The last envelope describes this command only if `position` is less than its count.
  if (const auto position = at_.value - commands_.at.value - 1; position < commands_.count)
    write(entry, commands_.to_own, sender_in(commands_.what, position));
  else
    write(entry);
  return true;
}

void actor_machine::apply_idempotent(uint64_t window_ms, std::string_view payload) {
  const auto request = codec::decode<idempotent_request>(payload).value_or(idempotent_request());
  const auto entry = parse_entry(request.entry);
  if (!entry) return;
  auto& keys = library_.keys;
  const auto record = keys.record_of(request, "", window_ms, own_types());
  if (auto answer = keys.answer_to(record, own_types())) return decline(*std::move(answer));
  if (apply_request(*entry)) keys.add(record, result_, agenda_.now());
}

// Answers the current entry without calling a handler. The note in the feed keeps subscribers from
// getting the entry's messages as if they had been handled.
void actor_machine::decline(std::string result) {
  result_ = std::move(result);
  library_.feed.add_exception(at_);
}

// Applies a command that is meant for the library. A command of an unknown kind gets an empty
// result.
void actor_machine::apply_own(const own_entry& entry) {
  result_.clear();
  if (entry.approved_for >= cluster_version::lives) agenda_.require(entry.approved_for);
  if (entry.has_envelope()) return apply_envelope(entry);
  if (!entry.has_needed_approval()) return;
  if (const auto* acknowledge = entry.as<own_request::acknowledge>()) {
    if (entry.payload.empty()) agenda_.acknowledge(acknowledge->delivered_id);
  } else if (entry.is<own_request::refused>()) {
    result_ = refusal(std::string(entry.payload));
  } else if (entry.is<own_request::report>()) {
    apply_report(entry.payload);
  } else if (entry.is<own_request::decision>()) {
    apply_decision(entry);
  } else if (entry.is<own_request::outcomes>()) {
    result_ = apply_outcomes(entry.payload);
  } else if (const auto* keyed = entry.as<own_request::idempotent>()) {
    apply_idempotent(keyed->window_ms, entry.payload);
  } else if (const auto* life = entry.as<own_request::name_life>()) {
    name_life(life->identity, entry.payload);
  } else if (entry.is<own_request::fail_calls>()) {
    fail_calls(std::string(entry.payload));
  } else if (const auto* pause = entry.as<own_request::pause_calls>()) {
    result_ = result_with(agenda_.pause_calls(pause->ms, at_));
  }
}

void actor_machine::name_life(uint64_t identity, std::string_view payload) {
  if (const auto after_id = codec::decode<uint64_t>(payload))
    agenda_.lives().name_later(*after_id, identity);
  result_.assign(1, value_follows);
}

void actor_machine::apply_envelope(const own_entry& entry) {
  if (!open(entry, commands_)) return;
  commands_.at = at_;
  if (entry.is<own_request::types>()) result_ = commands_.answer;
  if (entry.approved_for < cluster_version::envelopes) return;
  agenda_.require(entry.approved_for);
  if (commands_.what.spreads_ids) agenda_.spread_ids(codec::hash_of(entry.payload));
  if (const auto* calls = entry.as<own_request::calls>()) apply_calls(commands_, calls->made_since);
  if (entry.is<own_request::responses>()) apply_responses(commands_);
}

void actor_machine::apply_decision(const own_entry& entry) {
  auto next = agreed_types::in_payload(entry.payload);
  if (!next) return;
  if (const auto fit = check_program(state_->description(), *next); !fit.ok())
    throw unfit_program(
        absl::StrCat("this program cannot read the cluster's agreed types, as of entry ", at_.value,
                     ": ", fit.message()));
  const auto is_newly_retired = [this](const auto& type) {
    return !library_.agreed || !library_.agreed->retired.contains(type.first);
  };
  if (std::ranges::any_of(next->retired, is_newly_retired)) library_.retired_at = 0;
  if (next->bounds_callers) agenda_.callers().begin_forgetting(agenda_.now().value);
  // This walks all that is pending, which most decisions do not need.
  if (const auto& last = library_.agreed;
      !last || last->cluster != next->cluster ||
      codec::encode(last->types.messages) != codec::encode(next->types.messages))
    agenda_.follow(*next, own_types());
  agenda_.checksum().follow(own_types(), next->types);
  on_decision(*next, at_);
  library_.agreed = std::move(next);
  note_retirement();
}

// Sets `retired_at` to the current index once no pending timer, output, call or notice has a
// retired type, and resets it while one has. This scans everything that is pending, so it runs only
// for a decision, a snapshot or a query of the requirements. The index may therefore be later than
// necessary.
void actor_machine::note_retirement(const pending_types* known) {
  if (!library_.agreed) return;
  const auto& retired = library_.agreed->retired;
  const auto is_known = [this](const auto& type) {
    return own_types().find(type.first) != nullptr;
  };
  if (std::ranges::none_of(retired, is_known)) return;
  // `all` starts with the types of the timers, and the other types are merged into it.
  auto [all, outputs, calls, notices] = known != nullptr ? *known : agenda_.pending();
  const auto& program = state_->description();
  for (const auto id : calls)
    if (!program.is_late_response(id)) all.insert(program.calls.at(id).response);
  for (auto* more : {&outputs, &calls, &notices}) all.merge(*more);
  if (std::ranges::any_of(all, [&](type_hash id) { return retired.contains(id); }))
    library_.retired_at = 0;
  else if (library_.retired_at == 0)
    library_.retired_at = at_.value;
}

// Applies the calls in order, and stops at one that has to wait. The calling actor sends again each
// call that gets no result, including those whose results do not fit into the answer.
void actor_machine::apply_calls(const open_envelope& calls, uint64_t since) {
  if (agenda_.pauses_calls())
    return decline(error_result(make_error(raft_errc::busy, "a backup has paused the calls")));
  auto& table = agenda_.callers();
  const auto caller = calls.what.source;
  const auto& messages = calls.what.messages;
  const auto admission = messages.empty() ? caller_table::admission::admitted
                                          : table.begin_batch(caller, messages.front().first, since,
                                                              agenda_.now().value);
  if (admission != caller_table::admission::admitted) return decline(refusal_of(admission));
  auto done = value_in_result<types_envelope>(calls.answer).value_or(types_envelope());
  std::string error_if_no_results = error_result(make_error(raft_errc::busy));
  size_t result_bytes = 0;
  handled_messages handled;
  for (const auto& [id, bytes] : messages) {
    auto result = table.earlier_result(caller, id);
    if (!result) {
      const auto entry = parse_entry(bytes);
      if (entry && entry->since > version_) error_if_no_results = too_early(*entry);
      if (!entry || entry->since > version_ || !agenda_.takes_calls()) break;
      write(*entry, calls.to_own);
      if (library_.agreed && library_.agreed->retired.contains(entry->id)) library_.retired_at = 0;
      handled.add(id);
      table.keep_result(caller, id, entry->id, *(result = result_));
    }
    if (result->size() > call_table::max_entry_bytes) result = caller_table::lost_result();
    const bool answer_has_room = result_bytes < call_table::max_entry_bytes;
    result_bytes += result->size();
    if (answer_has_room) done.messages.emplace_back(id, *std::move(result));
  }
  if (handled.count != messages.size()) library_.feed.add_exception(at_, handled.ids);
  result_ = done.messages.empty() ? error_if_no_results : result_with(done);
}

void actor_machine::apply_responses(const open_envelope& responses) {
  const auto& messages = responses.what.messages;
  agenda_.lives().name_first(responses.what.source);
  // A courier that knows lives names a new one before it delivers any call. So responses without
  // an entry of that version show that a leader without lives has delivered calls under the earlier
  // identity. The actor keeps that identity, or the targets would not recognize repeated calls.
  if (!messages.empty() && agenda_.required_version() < cluster_version::lives)
    agenda_.lives().continue_life();
  handled_messages handled;
  for (const auto& [id, bytes] : messages) {
    const auto entry = parse_entry(bytes);
    if (!entry || !agenda_.calls().finish(responses.what.target, id)) continue;
    write(*entry, responses.to_own);
    handled.add(id);
  }
  if (handled.count != messages.size()) library_.feed.add_exception(at_, handled.ids);
  result_.assign(1, value_follows);
}

// Gives each pending call to `target` an error as its response.
void actor_machine::fail_calls(const std::string& target) {
  const auto calls = agenda_.calls().abandon(target);
  for (const auto& [id, bytes] : calls) {
    const auto request = parse_entry(bytes).value_or(message_entry{});
    const auto& how = state_->description().calls.at(request.id);
    if (auto response = how.make_failure(id, request.body, call_failed_by_operator))
      write_unlogged(*std::move(response), at_);
  }
  result_ = result_with(uint64_t{calls.size()});
}

void actor_machine::apply_report(std::string_view payload) {
  const auto report = codec::decode<client_report>(payload);
  if (!report) return;
  tell_gone(agenda_.clients().on_report(*report, agenda_.now()), at_);
  result_ = news_for(*report);
}

void actor_machine::tell_gone(const std::vector<client>& gone, log_index at) {
  for (const auto& who : gone) write_unlogged(entry_of(client_down{who}), at);
}

// Gives a handler a message that is not in the log, such as a timer. Subscribers could not find it
// there, so the feed keeps it for them with the entry `at`.
void actor_machine::write_unlogged(std::string entry, log_index at) {
  const auto message = parse_entry(entry);
  if (!message) return;
  write(*message);
  library_.feed.add_unlogged(at, std::move(entry));
}

// The error for a message that needs a later machine version. The entry itself names that version,
// so programs that lack its handler give the same answer.
std::string actor_machine::too_early(const message_entry& entry) const {
  return error_result(too_early_error(entry.since, version_.value));
}

// Gives a message to its handler, and throws if this program cannot read it. Other nodes may be
// able to, so skipping the message would make this replica differ from theirs. The node exits
// instead.
void actor_machine::write(message_entry entry, const translator& to_own, client sender) {
  const auto give_up = [](const auto&... why) {
    throw unfit_program(absl::StrCat("this program cannot read a message in the log: ", why...,
                                     "; run the version that wrote it"));
  };
  absl::StatusOr<std::string> converted = std::string();
  if (!to_own.keeps(entry.id)) {
    converted = to_own.convert(entry.id, entry.body);
    if (!converted.ok()) give_up(converted.status().message());
    entry.body = *converted;
  }
  result_.clear();
  machine_activity::on_handler(entry.id);
  if (state_->write(entry, {&agenda_, version_, sender}, result_))
    return agenda_.checksum().add_result(entry.id, result_);
  if (const auto* own = own_types().find_handled(entry.id))
    give_up(own->name, " does not take its bytes");
  give_up("it has no handler for message ", absl::Hex(entry.id, absl::kZeroPad8));
}

// Keys expire only when the time rises, so that a repeated call changes nothing.
void actor_machine::advance_time(log_time now) {
  if (now > agenda_.now()) library_.keys.expire(now);
  agenda_.set_time(now);
}

void actor_machine::set_time(log_time now) {
  advance_time(now);
  auto& clients = agenda_.clients();
  // `now` is the time of the batch that is applied next, so the following messages belong to the
  // next entry.
  while (clients.due() && clients.due() <= agenda_.now())
    tell_gone(clients.expire(agenda_.now()), at_.next());
  for (auto left = state_->description().max_timers_per_batch; left > 0; --left) {
    auto due = agenda_.take_due();
    if (!due) break;
    write_unlogged(*std::move(due), at_.next());
  }
}

// -- queries --------------------------------------------------------------------------------------

// A read changes nothing, so an exception in its handler only becomes an error for the caller.
void actor_machine::query(std::string_view question, frames& results) {
  result_.clear();
  try {
    const auto entry = parse_entry(question);
    if (!entry || !answer(*entry)) result_ = error_result(make_error(raft_errc::invalid));
  } catch (...) {
    result_ = error_result(error_of_exception());
  }
  results.add(result_);
}

bool actor_machine::answer(message_entry entry) {
  const bool is_described = queries_.count > 0;
  queries_.count -= is_described ? 1 : 0;
  if (const auto own = own_entry_in(entry)) {
    result_ = answer_own(*own);
    return !result_.empty();
  }
  if (auto why = machine_activity::hold_back(entry.id); !why.empty()) {
    result_ = error_result(make_error(raft_errc::busy, std::move(why)));
    return true;
  }
  machine_activity::on_handler(entry.id);
  if (const auto& is_read = own_types().is_read;
      is_read.contains(entry.id) && !is_read.at(entry.id)) {
    result_ = refusal("its handler is `const` at the sender, but not at the node that answers");
    return true;
  }
  if (entry.since > version_) {
    result_ = too_early(entry);
    return true;
  }
  if (!is_described || queries_.to_own.keeps(entry.id)) return state_->read(entry, result_);
  const auto converted = queries_.to_own.convert(entry.id, entry.body);
  if (!converted.ok()) {
    result_ = refusal(std::string(converted.status().message()));
    return true;
  }
  entry.body = *converted;
  return state_->read(entry, result_);
}

// Returns nothing for an unknown query.
std::string actor_machine::answer_own(const own_entry& entry) {
  if (entry.is<own_request::types>()) return open(entry, queries_) ? queries_.answer : "";
  if (entry.is<own_request::refused>()) return refusal(std::string(entry.payload));
  if (const auto* outputs = entry.as<own_request::outputs>())
    return result_with(agenda_.outputs_after(outputs->after_id));
  if (entry.is<own_request::pending_calls>())
    return result_with(
        pending_calls(codec::decode<call_poll>(entry.payload).value_or(call_poll())));
  if (entry.is<own_request::waiting_calls>())
    return result_with(agenda_.calls().backlogs(agenda_.now().value));
  if (entry.is<own_request::failures>()) return result_with(failures());
  if (entry.is<own_request::news>())
    return news_for(codec::decode<client_report>(entry.payload).value_or(client_report()));
  if (entry.is<own_request::description>()) return own_types().bytes();
  if (entry.is<own_request::last_decision>())
    return library_.agreed ? library_.agreed->command() : std::string(1, value_follows);
  if (entry.is<own_request::known_messages>()) {
    std::vector<type_hash> ids;
    for (const auto& name : state_->description().messages) ids.push_back(id_of_name(name));
    return codec::encode(ids);
  }
  if (entry.is<own_request::requirements>()) {
    const auto pending = agenda_.pending();
    note_retirement(&pending);
    return result_with(program_requirements{library_.agreed, own_types(), pending,
                                            library_.retired_at, entity_versions_in_use()});
  }
  return answer_as_shard(entry);
}

call_batches actor_machine::pending_calls(const call_poll& poll) {
  call_batches found;
  if (!agenda_.pauses_calls())
    found = agenda_.calls().oldest(poll, agenda_.lives(), agenda_.now().value);
  found.problem = state_->problem();
  found.takes_late_responses = state_->description().is_shard && library_.agreed &&
                               library_.agreed->cluster >= cluster_version::set_aside_calls;
  return found;
}

std::string actor_machine::news_for(const client_report& report) const {
  auto news = agenda_.clients().news_for(report);
  used_types used{{own_message, {"", founding_}}};
  for (const auto& [id, n] : news.notices)
    if (const auto entry = parse_entry(n.entry))
      if (const auto* own = own_types().find(entry->id)) used[entry->id] = {own->schema};
  news.types = codec::encode(used);
  return result_with(news);
}

// -- the whole state ------------------------------------------------------------------------------

std::unique_ptr<snapshot_source> actor_machine::begin_snapshot() {
  note_retirement();
  return snapshot_of(*state_, library_);
}

absl::Status actor_machine::restore(snapshot_source& from) {
  TROUPE_TRY_LET(library_, restore_into(*state_, from));
  if (library_.agreed) agenda_.checksum().follow(own_types(), library_.agreed->types);
  at_ = from.last();
  commands_.count = 0;
  return absl::OkStatus();
}

log_index actor_machine::unreadable_up_to() const {
  const bool lacks_type = library_.agreed && library_.agreed->retires_unknown_type(own_types());
  return log_index(lacks_type ? library_.retired_at : 0);
}

std::unique_ptr<digest_source> actor_machine::begin_digest() { return digest_of(*state_, agenda_); }

std::shared_ptr<const command_format> actor_machine::format() const {
  return make_format(state_->description(), {is_group_, state_->streams()});
}

}  // namespace troupe
