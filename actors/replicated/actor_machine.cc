#include "actors/replicated/actor_machine.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "actors/programs/actor_snapshot.h"
#include "actors/programs/agreement/actor_format.h"
#include "actors/programs/description/own_request.h"
#include "actors/programs/effects/held_page.h"
#include "actors/protocol/messages/errors.h"
#include "actors/protocol/recorder/machine_activity.h"
#include "actors/replicated/typed_state.h"
#include "storage/try.h"

namespace troupe {
namespace {

// The calls or responses of one envelope that get to their handlers. They are consecutive.
struct handled_messages {
  void add(uint64_t id) {
    if (count++ == 0) ids.first = id;
    ids.second = id;
  }

  feed_notes::id_range ids;
  size_t count = 0;
};

const char* reason_for(caller_table::admission refused) {
  if (refused == caller_table::admission::full) return "the target has too many callers";
  return "the target has forgotten an idle caller that may have sent these calls before";
}

client sender_in(const types_envelope& e, size_t position) {
  if (position >= e.senders.size() || e.senders[position] == 0) return {};
  return {e.source, e.senders[position], e.client_timeout_ms};
}

}  // namespace

// -- commands -------------------------------------------------------------------------------------

// Returns whether a handler has got it.
bool actor_machine::handle_request(const message_entry& entry) {
  const bool is_too_early = entry.since > context_.version;
  if (is_too_early || agenda_.is_full()) {
    decline(is_too_early ? too_early(entry) : full_machine_result());
    return false;
  }
  // The last envelope describes this command only if `position` is less than its count.
  if (const auto position = context_.at.value - envelope_at_.value - 1;
      position < command_envelope_.count())
    write(entry, command_envelope_.to_own(), sender_in(command_envelope_.content(), position));
  else
    write(entry);
  return true;
}

void actor_machine::apply_idempotent(uint64_t window_ms, std::string_view payload) {
  const auto request = codec::decode<idempotent_request>(payload).value_or(idempotent_request());
  const auto entry = parse_entry(request.entry);
  if (!entry) return;
  const auto& keys = library_.keys;
  const auto record = keys.record_of(request, "", window_ms, program_.types);
  if (auto answer = keys.answer_to(record, program_.types)) return decline(*std::move(answer));
  if (handle_request(*entry)) keep_key(record, result_);
}

// Answers the current entry without calling a handler. The note in the feed keeps subscribers from
// getting the entry's messages as if they had been handled.
void actor_machine::decline(std::string result) {
  result_ = std::move(result);
  library_.feed.add_exception(context_.at);
}

void actor_machine::apply_own(const own_entry& entry) {
  if (entry.has_envelope()) {
    if (!apply_envelope(entry)) return;
    if (const auto* calls = entry.as<own_request::calls>())
      apply_calls(command_envelope_, calls->made_since);
    if (entry.is<own_request::responses>()) apply_responses(command_envelope_);
  } else if (const auto* acknowledge = entry.as<own_request::acknowledge>()) {
    if (entry.payload.empty()) agenda_.acknowledge(acknowledge->delivered_id);
  } else if (entry.is<own_request::report>()) {
    apply_report(entry.payload);
  } else if (const auto* keyed = entry.as<own_request::idempotent>()) {
    apply_idempotent(keyed->window_ms, entry.payload);
  } else if (entry.is<own_request::fail_calls>()) {
    fail_calls(std::string(entry.payload));
  } else if (const auto* held = entry.as<own_request::cancel_held>()) {
    const bool is_found =
        agenda_.is_held() && (agenda_.cancel_timer(held->id) || agenda_.cancel_output(held->id));
    result_ = result_with(uint64_t{is_found ? 1U : 0U});
  } else {
    library_machine::apply_own(entry);
  }
}

// Applies the calls in order, and stops at one that has to wait. The calling actor sends again each
// call that gets no result, including those whose results do not fit into the answer.
void actor_machine::apply_calls(const open_envelope& calls, uint64_t since) {
  if (agenda_.pauses_calls())
    return decline(error_result(make_error(raft_errc::busy, "a backup has paused the calls")));
  auto& table = agenda_.callers();
  const auto caller = calls.content().source;
  const auto& messages = calls.content().messages;
  const auto admission = messages.empty() ? caller_table::admission::admitted
                                          : table.begin_batch(caller, messages.front().first, since,
                                                              agenda_.now().value);
  if (admission != caller_table::admission::admitted)
    return decline(refusal(reason_for(admission)));
  auto done = value_in_result<types_envelope>(calls.answer()).value_or(types_envelope());
  std::string error_if_no_results = error_result(make_error(raft_errc::busy));
  size_t result_bytes = 0;
  handled_messages handled;
  for (const auto& [id, bytes] : messages) {
    auto result = table.earlier_result(caller, id);
    if (!result) {
      const auto entry = parse_entry(bytes);
      if (entry && entry->since > context_.version) error_if_no_results = too_early(*entry);
      if (!entry || entry->since > context_.version || !agenda_.takes_calls()) break;
      write(*entry, calls.to_own());
      if (library_.agreed && library_.agreed->retired.contains(entry->id)) library_.retired_at = 0;
      handled.add(id);
      table.keep_result(caller, id, entry->id, *(result = result_));
    }
    if (result->size() > call_table::max_entry_bytes) result = caller_table::lost_result();
    const bool answer_has_room = result_bytes < call_table::max_entry_bytes;
    result_bytes += result->size();
    if (answer_has_room) done.messages.emplace_back(id, *std::move(result));
  }
  if (handled.count != messages.size()) library_.feed.add_exception(context_.at, handled.ids);
  result_ = done.messages.empty() ? error_if_no_results : result_with(done);
}

void actor_machine::apply_responses(const open_envelope& responses) {
  const auto& messages = responses.content().messages;
  // A courier that knows lives names a new one before it delivers any call. So responses without
  // an entry of that version show that a leader without lives has delivered calls under the earlier
  // identity. The actor keeps that identity, or the targets would not recognize repeated calls.
  if (agenda_.required_version() < cluster_version::lives) agenda_.lives().continue_life();
  handled_messages handled;
  for (const auto& [id, bytes] : messages) {
    const auto entry = parse_entry(bytes);
    if (!entry || !agenda_.calls().finish(responses.content().target, id)) continue;
    write(*entry, responses.to_own());
    handled.add(id);
  }
  if (handled.count != messages.size()) library_.feed.add_exception(context_.at, handled.ids);
  result_.assign(1, value_follows);  // whatever the handlers have returned
}

// Gives each pending call to `target` an error as its response. The target may have handled it, so
// it must not look like a refusal. In the entries of earlier versions it did.
void actor_machine::fail_calls(const std::string& target) {
  const bool is_result_lost = agenda_.required_version() >= cluster_version::call_outcomes;
  const auto calls = agenda_.calls().abandon(target);
  for (const auto& [id, bytes] : calls) {
    const auto request = parse_entry(bytes).value_or(message_entry{});
    const auto& how = program_.calls.at(request.id);
    if (auto response =
            how.make_failure(id, request.body, {call_failed_by_operator, is_result_lost}))
      write_unlogged(*std::move(response), context_.at);
  }
  result_ = result_with(uint64_t{calls.size()});
}

void actor_machine::apply_report(std::string_view payload) {
  const auto report = codec::decode<client_report>(payload);
  if (!report) return;
  tell_gone(agenda_.clients().on_report(*report, agenda_.now()), context_.at);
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
  if (state_->write(entry, {&agenda_, context_.version, sender}, result_))
    return agenda_.checksum().add_result(entry.id, result_);
  if (const auto* own = program_.types.find_handled(entry.id))
    give_up(own->name, " does not take its bytes");
  give_up("it has no handler for message ", absl::Hex(entry.id, absl::kZeroPad8));
}

void actor_machine::set_time(log_time now) {
  library_machine::set_time(now);
  auto& clients = agenda_.clients();
  // `now` is the time of the batch that is applied next, so the following messages belong to the
  // next entry.
  while (clients.due() && clients.due() <= agenda_.now())
    tell_gone(clients.expire(agenda_.now()), context_.at.next());
  for (auto left = program_.max_timers_per_batch; left > 0; --left) {
    auto due = agenda_.take_due();
    if (!due) break;
    write_unlogged(*std::move(due), context_.at.next());
  }
}

log_time actor_machine::due() const {
  return earlier_of(agenda_.due(), earlier_of(library_.keys.due(), library_.clock.due()));
}

// -- queries --------------------------------------------------------------------------------------

std::string actor_machine::answer_own(const own_entry& entry) {
  if (const auto* outputs = entry.as<own_request::outputs>())
    return result_with(agenda_.outputs_after(outputs->after_id));
  if (const auto* held = entry.as<own_request::held_work>())
    return result_with(held_timers_and_deliveries(agenda_, held->after_id));
  if (entry.is<own_request::news>())
    return news_for(codec::decode<client_report>(entry.payload).value_or(client_report()));
  return library_machine::answer_own(entry);
}

std::string actor_machine::news_for(const client_report& report) const {
  auto news = agenda_.clients().news_for(report);
  used_types used{{own_message, {"", context_.founding}}};
  for (const auto& [id, n] : news.notices)
    if (const auto entry = parse_entry(n.entry))
      if (const auto* own = program_.types.find(entry->id)) used[entry->id] = {own->schema};
  news.types = codec::encode(used);
  return result_with(news);
}

// -- the whole state ------------------------------------------------------------------------------

std::unique_ptr<snapshot_source> actor_machine::begin_snapshot() {
  note_snapshot();
  return snapshot_of(*state_, library_);
}

absl::Status actor_machine::load(snapshot_parts snapshot) {
  TROUPE_TRY(snapshot.state ? load_state(*state_, *snapshot.state)
                            : state_->restore(snapshot.rest));
  adopt(std::move(snapshot.library), snapshot.rest.last());
  return absl::OkStatus();
}

std::unique_ptr<digest_source> actor_machine::begin_digest() { return digest_of(*state_, agenda_); }

std::shared_ptr<const command_format> actor_machine::format() const {
  return std::make_shared<actor_format>(program_, format_options{is_group_, state_->streams()});
}

}  // namespace troupe
