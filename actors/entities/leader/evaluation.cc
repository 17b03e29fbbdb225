#include "actors/entities/leader/evaluation.h"

#include <utility>

#include "actors/entities/leader/run_notices.h"
#include "actors/protocol/messages/http_error.h"
#include "actors/protocol/recorder/machine_activity.h"

namespace troupe::entity_detail {
namespace {

std::string failure_result(raft_errc code, std::string why) {
  return error_result(make_error(code, std::move(why)));
}

// A caller takes a handler's error as final, so a delayed attempt must not succeed. But these
// three errors ask for another attempt.
bool is_final(const handled_message& h) {
  return !h.error ||
         (h.has_failed_by(handled_message::cause::handler) && !(h.error == raft_errc::busy) &&
          !(h.error == raft_errc::not_ready) && http_status_in(h.error) != 429);
}

// The response to a call that was set aside travels as a call.
bool may_be_call(const addressed_message& m) {
  using kind = entity_message::kind;
  return m.is(kind::write) || m.is(kind::read) || m.is(kind::response);
}

}  // namespace

std::optional<addressed_message> evaluation::address(std::optional<message_entry> entry,
                                                     const translator& to_own) {
  if (!entry) return std::nullopt;
  if (!to_own.keeps(entry->id)) {
    auto body = to_own.convert(entry->id, entry->body);
    if (!body.ok()) return std::nullopt;
    entry->body = converted_ = *std::move(body);
  }
  return draft().program().address(*entry);
}

std::string evaluation::request(const message_entry& entry, const translator& to_own) {
  const auto m = address(entry, to_own);
  if (const auto version = draft().store().version(); !m && entry.since > version)
    return error_result(too_early_error(entry.since, version.value));
  if (!m || !m->is_request()) return failure_result(raft_errc::invalid, "the bytes are no request");
  return handle_request(*m).result;
}

// After a request is postponed, so are the later ones for its key, which keeps their order.
handled_message evaluation::handle_request(const addressed_message& m) {
  using why = handled_message::cause;
  // With one more outcome, a bundle still fits into a batch of the log.
  constexpr size_t max_request_bytes = 16 << 20;
  handled_message h;
  if (draft().store().content().is_frozen)
    h.fail(why::limit, make_error(raft_errc::not_ready, "an operator has frozen the entities"));
  else if (request_bytes_ >= max_request_bytes || postponed_.contains(m.to) ||
           !maker_.take_turn(turns::source::requests, m.to.key))
    h.fail(why::full_queue, make_error(raft_errc::busy));
  else
    h = maker_.handle(m);
  if (!h.has_failed_by(why::full_queue) && !h.has_failed_by(why::elsewhere)) return h;
  postponed_.insert(m.to);
  h.result = postponed_result();
  return h;
}

// A repeat in the same evaluation is postponed until the table has the first result. The errors of
// a workflow's entity are Troupe's own, such as that the run has not started yet, so none is kept.
std::string evaluation::idempotent(std::string_view payload, uint64_t window_ms,
                                   const translator& to_own) {
  const auto write = codec::decode<idempotent_request>(payload).value_or(idempotent_request());
  const auto entry = parse_entry(write.entry).value_or(message_entry{});
  const auto m = address(entry, to_own);
  if (!m || !m->is_request()) return request(entry, to_own);
  const auto& own = draft().program().description().types;
  auto record = keys_.record_of(write, codec::encode(m->to), window_ms, own);
  if (auto answer = keys_.answer_to(record, own)) return *std::move(answer);
  const bool is_run = draft().program().at(m->to.type).is_workflow;
  if (const auto why = maker_.check_memory(); why && !is_run) return error_result(why);
  if (!new_keys_.insert(record.key).second) postponed_.insert(m->to);
  auto h = handle_request(*m);
  if (is_run ? !h.error : is_final(h)) maker_.set_key(std::move(record));
  return std::move(h.result);
}

std::optional<std::string> evaluation::obstacle_to_calls(uint64_t caller) const {
  if (pauses_calls_) return failure_result(raft_errc::busy, "a backup has paused the calls");
  if (draft().store().asked().callers().has_space_for(caller)) return std::nullopt;
  return failure_result(raft_errc::invalid, "the target has too many callers");
}

std::optional<std::string> evaluation::earlier_result(uint64_t caller, uint64_t id) const {
  if (const auto found = call_results_.find({caller, id}); found != call_results_.end())
    return found->second;
  return draft().store().asked().callers().earlier_result(caller, id);
}

// Takes the calls in order, and stops at one that has to wait. The calling shard sends again each
// call that gets no result.
std::string evaluation::calls(const types_envelope& batch, const translator& to_own,
                              types_envelope answer) {
  constexpr size_t full_answer = 1 << 20;
  if (auto why = obstacle_to_calls(batch.source)) return *std::move(why);
  if (batch.messages.empty()) return failure_result(raft_errc::busy, "");
  handled_calls handled{batch.source, batch.messages.front().first};
  used_types result_types;
  auto obstacle = failure_result(raft_errc::invalid, "the leader cannot read a call");
  size_t result_bytes = 0;
  const auto caller = std::to_string(batch.source);
  const bool may_respond_late = batch.target == takes_late_responses;
  for (const auto& [id, bytes] : batch.messages) {
    if (maker_.is_entry_full() || result_bytes >= full_answer) break;
    auto result = earlier_result(batch.source, id);
    if (!result) {
      const auto m = address(parse_entry(bytes), to_own);
      if (!m || !may_be_call(*m)) break;
      auto answered = maker_.take_turn(turns::source::calls, caller)
                          ? incoming_.take(id, *m, may_respond_late)
                          : incoming_calls::answer{postponed_result(), false};
      if (!answered.is_taken) {
        obstacle = std::move(answered.result);
        break;
      }
      result = call_results_[{batch.source, id}] = std::move(answered.result);
      handled.results.emplace_back(id, m->entry.id, *result);
      result_types[m->entry.id].schema =
          draft().program().description().types.messages.at(m->entry.id).result;
    }
    if (result->size() > call_table::max_entry_bytes) result = caller_table::lost_result();
    result_bytes += result->size();
    answer.messages.emplace_back(id, *std::move(result));
  }
  if (answer.messages.empty()) return obstacle;
  handled.result_types = codec::encode(result_types);
  maker_.add_step(std::move(handled));
  return result_with(answer);
}

// Null if no call to that target waits for its response.
const std::pair<const uint64_t, std::string>* evaluation::oldest_call(const std::string& target) {
  const auto& all = draft().store().asked().calls().all();
  if (!all.contains(target)) return nullptr;
  const auto call = all.at(target).upper_bound(finished_[target]);
  return call != all.at(target).end() ? &*call : nullptr;
}

// A call that ends without a response was set aside, unless it is a late response itself.
void evaluation::note_if_set_aside(uint64_t id, std::string_view call) {
  const auto m = draft().program().address(call);
  if (m && m->is_request()) maker_.add_step(late_response_step{m->from, id});
}

// Only the oldest call takes a response, so a repeated one does nothing. An empty entry ends the
// call without a handler.
std::string evaluation::responses(const types_envelope& batch, const translator& to_own) {
  const auto finished_before = finished_[batch.target];
  for (const auto& [id, entry] : batch.messages) {
    const auto* call = oldest_call(batch.target);
    if (call == nullptr || call->first != id) continue;
    const bool has_turn = entry.empty() || maker_.take_turn(turns::source::responses, batch.target);
    if (entry.empty()) note_if_set_aside(id, call->second);
    const bool may_run = !entry.empty() && has_turn && !maker_.is_entry_full();
    const auto m = may_run ? address(parse_entry(entry), to_own) : std::nullopt;
    if (entry.empty() || (m && m->is(entity_message::kind::response) && !maker_.respond(*m))) {
      finished_[batch.target] = id;
      continue;
    }
    if (finished_[batch.target] != finished_before) break;
    return has_turn ? failure_result(raft_errc::invalid, "a member cannot read a response")
                    : postponed_result();
  }
  maker_.add_step(finished_calls{batch.target, finished_[batch.target]});
  return {value_follows};
}

// Only the target knows which calls it has handled. It notes a refusal as the result of each other
// one, and their courier fetches these results as usual. A response is no call to refuse, and a
// later result would make it count as handled, so the refusals end there.
std::string evaluation::refuse_calls(const calls_to_refuse& asked) {
  if (auto why = obstacle_to_calls(asked.caller)) return *std::move(why);
  refused_calls done;
  if (asked.calls.empty()) return result_with(done);
  handled_calls handled{asked.caller, asked.calls.front().first};
  const auto refusal = refusal_of_call(raft_errc::invalid, "an operator has failed it");
  for (const auto& [id, type] : asked.calls) {
    if (!earlier_result(asked.caller, id)) {
      if (draft().program().description().is_late_response(type)) break;
      handled.results.emplace_back(id, type, call_results_[{asked.caller, id}] = refusal);
    }
    ++done.settled;
  }
  done.refused = handled.results.size();
  maker_.add_step(std::move(handled));
  return result_with(done);
}

// An event that keeps failing is due soon or parked, so other timers are not looked at.
std::string evaluation::end_failures(std::optional<uint64_t> dropped) {
  const auto& timers = draft().store().asked().timers();
  const auto horizon = draft().now().value + entity_write::retry_after_doubt_ms;
  uint64_t count = dropped ? incoming_.drop(*dropped) : incoming_.retry_all();
  if (dropped && count != 0) return result_with(count);
  // The operator vouches for the handler.
  if (auto* activity = machine_activity::current(); activity != nullptr && !dropped)
    activity->forget_suspects();
  const auto& all = timers.by_time();
  for (auto next = all.begin(); !maker_.is_entry_full(); ++next) {
    if (next != all.end() && next->first > horizon && next->first < entity_write::parked_due)
      next = all.lower_bound({entity_write::parked_due, 0});
    if (next == all.end() || next->first > entity_write::parked_due) break;
    const auto agenda_id = next->second;
    const auto m = draft().program().address(timers.all().at(agenda_id).second);
    const auto& index = draft().store().content().index;
    const auto id = m ? index.failure_id(m->to, m->id) : 0;
    if (!m || !index.failing.contains(id)) continue;
    if ((dropped && id != *dropped) || !draft().is_pending(agenda_id, *m)) continue;
    event_end end{m->is(entity_message::kind::timer), m->id, agenda_id};
    if (!dropped) end.retry = {timer_queue, "", draft().now().value + 1};
    if (!dropped) notify_run(maker_, m->to, {workflow_timer::purpose::retry_undo});
    maker_.add_outcome({.entity = m->to, .event = std::move(end)});
    if (dropped) notify_run(maker_, m->to, {workflow_timer::purpose::timer_dropped, m->id});
    ++count;
  }
  return result_with(count);
}

}  // namespace troupe::entity_detail
