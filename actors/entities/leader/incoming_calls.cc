#include "actors/entities/leader/incoming_calls.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "actors/programs/description/response.h"
#include "proto/check.h"

namespace troupe::entity_detail {
namespace {

// The code outcome_unknown would tell the sender that its call may have taken effect.
std::string result_for_caller(const handled_message& h) {
  const bool fits = h.result.size() <= call_table::max_entry_bytes;
  if (!h.error) return fits ? h.result : caller_table::lost_value();
  if (!h.is_refused() && fits && !(h.error == raft_errc::outcome_unknown)) return h.result;
  const auto code = code_of(h.error, raft_errc::invalid);
  return refusal_of_call(code == raft_errc::outcome_unknown ? raft_errc::invalid : code,
                         codec::bare_text_of_error(to_text(h.error)).substr(0, max_error_bytes));
}

// A refusal ends a call only if its sender learns of it, or has said that it need not.
bool ends_call(const shard_program& program, const addressed_message& m, const handled_message& h) {
  using why = handled_message::cause;
  if (!h.error) return true;
  if (!h.has_failed_by(why::handler) && !h.has_failed_by(why::limit)) return false;
  const auto response = program.description().calls.at(m.entry.id).response;
  return m.is_notification || program.messages().at(response).handlers.contains(m.from.type);
}

std::optional<std::string> response_for(const shard_program& program, uint64_t id,
                                        const addressed_message& m, const handled_message& h) {
  const auto make = program.description().calls.at(m.entry.id).make_response;
  auto entry = make(id, m.entry.body, result_for_caller(h));
  return entry ? entry : make(id, m.entry.body, caller_table::lost_value());
}

}  // namespace

std::string refusal_of_call(raft_errc code, const std::string& why) {
  return error_result(
      make_error(code, absl::StrCat(absl::StripPrefix(call_refused_by_target, "raft: "), why)));
}

// The memory limit spares calls, since their senders have acted on them already.
incoming_calls::answer incoming_calls::take(uint64_t id, const addressed_message& m,
                                            bool may_respond_late) {
  if (m.is(entity_message::kind::response)) {
    if (const auto why = maker_.respond(m)) return {error_result(why), false};
    maker_.add_step(late_response_step{m.to, m.id});
    return {std::string(no_response_result)};
  }
  // A member before version 7 would take the sender of a notification for another entity.
  may_respond_late &= !m.is_notification || store_.has_notifications();
  if (must_stay_behind({m.to, m.from})) {
    if (may_respond_late) return set_aside(id, m, nullptr);
    return {error_result(make_error(raft_errc::busy, "an earlier call is set aside")), false};
  }
  auto h = maker_.run(m, {id});
  if (!h.error) maker_.admit(h, /*ignores_memory=*/true);
  if (ends_call(store_.program(), m, h)) return {result_for_caller(h)};
  // A rollout ends by itself, and a member may be unable to read the call until then.
  if (!may_respond_late || h.has_failed_by(handled_message::cause::rollout))
    return {std::move(h.result), false};
  return set_aside(id, m, &h);
}

bool incoming_calls::must_stay_behind(const set_aside_table::route& between) const {
  if (new_queues_.contains(between)) return true;
  const auto queue = table_.queues().find(between);
  return queue != table_.queues().end() && !finished_.contains(*queue->second.rbegin());
}

// The call counts against the bounds of its target's timers. Beyond them it waits at its sender.
incoming_calls::answer incoming_calls::set_aside(uint64_t id, const addressed_message& m,
                                                 const handled_message* failed) {
  entity_effect kept{.due = job_table::stored_due, .imported_id = id};
  begin_entry(m.entry.id, m.entry.since, kept.entry);
  kept.entry += m.entry.body;
  handled_message h{{.entity = m.to, .effects = {std::move(kept)}}};
  maker_.admit(h, /*ignores_memory=*/true);
  if (h.error) return {std::move(h.result), false};
  new_queues_.emplace(m.to, m.from);
  if (failed != nullptr) plan_attempt(maker_.draft().last_id(), m, *failed, "");
  return {std::string(no_response_result)};
}

// A call that only waits keeps its error, by which attempt_after() knows a second doubt. Each
// attempt is logged, so they are less frequent if many calls wait.
void incoming_calls::plan_attempt(uint64_t agenda_id, const addressed_message& m,
                                  const handled_message& failed, const std::string& earlier_error) {
  const auto now = maker_.draft().now();
  auto next = attempt_after(failed, earlier_error, now);
  if (failed.waits_for_members()) {
    const auto batches =
        1 + table_.queues().size() / store_.program().description().max_timers_per_batch;
    next.due = std::min(next.due, now.value + batches * entity_write::wait_for_members_ms);
    if (!earlier_error.empty()) next.error = earlier_error;
  }
  if (next.error != earlier_error) log_failure(m.to.key, "has set a call aside", next.error);
  maker_.add_set_aside_step({agenda_id, std::move(next)});
}

// -- the calls that are set aside -----------------------------------------------------------------

void incoming_calls::run_due() {
  auto left = store_.program().description().max_timers_per_batch;
  for (const auto& [due, first] : table_.by_time()) {
    if (due > maker_.draft().now().value) return;
    for (const auto agenda_id : table_.queues().at(table_.all().at(first).between)) {
      if (left-- == 0 || !maker_.take_turn(turns::source::set_aside_calls)) return;
      if (!run_again(agenda_id)) break;
    }
  }
}

// Returns whether the call has ended.
bool incoming_calls::run_again(uint64_t agenda_id) {
  const auto& program = store_.program();
  const auto& kept = table_.all().at(agenda_id);
  const auto m = store_.pending(agenda_id);
  auto h = maker_.run(m, {kept.id, kept.next.error});
  if (!h.error) admit_with_response(h, m, response_for(program, kept.id, m, h));
  if (h.error && ends_call(program, m, h)) {
    handled_message refusal{{m.to}};
    admit_with_response(refusal, m, response_for(program, kept.id, m, h));
    h = std::move(refusal);
  }
  if (h.error)
    plan_attempt(agenda_id, m, h, kept.next.error);
  else
    finish(agenda_id);
  return !h.error;
}

// The response shares the outcome, so that either both are logged or neither.
void incoming_calls::admit_with_response(handled_message& h, const addressed_message& m,
                                         std::optional<std::string> response) {
  if (!response)
    return h.fail(handled_message::cause::limit,
                  make_error(raft_errc::invalid, "no response can be made"));
  h.outcome.effects.push_back({store_.queue_to(m.from), *std::move(response)});
  maker_.admit(h, /*ignores_memory=*/true);
}

void incoming_calls::finish(uint64_t agenda_id) {
  const bool is_first_time = finished_.insert(agenda_id).second;
  TROUPE_CHECK(is_first_time, "a call that is set aside gets one response");
  maker_.add_set_aside_step({agenda_id});
}

uint64_t incoming_calls::retry_all() {
  uint64_t count = 0;
  for (const auto agenda_id : table_.failing()) {
    if (maker_.is_entry_full()) break;
    if (finished_.contains(agenda_id)) continue;
    const auto& error = table_.all().at(agenda_id).next.error;
    maker_.add_set_aside_step({agenda_id, next_attempt{maker_.draft().now().value + 1, error}});
    ++count;
  }
  return count;
}

uint64_t incoming_calls::drop(uint64_t agenda_id) {
  if (!table_.failing().contains(agenda_id) || finished_.contains(agenda_id)) return 0;
  const auto m = store_.pending(agenda_id);
  const auto make = store_.program().description().calls.at(m.entry.id).make_failure;
  handled_message h{{m.to}};
  admit_with_response(
      h, m, make(table_.all().at(agenda_id).id, m.entry.body, {call_dropped_by_operator}));
  if (h.error) return 0;
  finish(agenda_id);
  return 1;
}

}  // namespace troupe::entity_detail
