#include "actors/replicated/entities/evaluation.h"

#include <utility>

#include "absl/strings/strip.h"
#include "actors/protocol/recorder/machine_activity.h"
#include "actors/replicated/types/struct_options.h"

namespace troupe::entity_detail {
namespace {

std::string failure_result(raft_errc code, std::string why) {
  return error_result(make_error(code, std::move(why)));
}

// The calling entity can tell by this text that the error is not the handler's.
std::string result_for_caller(const handled_message& h) {
  if (!h.is_refused())
    return h.result.size() <= call_table::max_entry_bytes ? h.result : caller_table::lost_result();
  return failure_result(code_of(h.error, raft_errc::invalid),
                        absl::StrCat(absl::StripPrefix(call_refused_by_target, "raft: "),
                                     absl::StripPrefix(to_text(h.error), "raft: ")));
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

// After a request is postponed, so are the later ones for its key, which keeps their order.
std::string evaluation::request(const message_entry& entry, const translator& to_own) {
  // With one more outcome, a bundle still fits into a batch of the log.
  constexpr size_t max_request_bytes = 16 << 20;
  const auto m = address(entry, to_own);
  if (const auto version = draft().store().version(); !m && entry.since > version)
    return error_result(too_early_error(entry.since, version.value));
  if (!m || m->is_event()) return failure_result(raft_errc::invalid, "the bytes are no request");
  if (request_bytes_ >= max_request_bytes || postponed_.contains(m->to)) return postponed_result();
  auto h = maker_.handle(*m);
  using why = handled_message::cause;
  if (!h.has_failed_by(why::full_queue) && !h.has_failed_by(why::elsewhere))
    return std::move(h.result);
  postponed_.insert(m->to);
  return postponed_result();
}

// Handles the calls in order, and stops at one that has to wait. The calling shard sends again each
// call that gets no result.
std::string evaluation::calls(const types_envelope& batch, const translator& to_own,
                              types_envelope answer) {
  constexpr size_t full_answer = 1 << 20;
  const auto& table = draft().store().asked().callers();
  if (pauses_calls_) return failure_result(raft_errc::busy, "a backup has paused the calls");
  if (!table.has_space_for(batch.source))
    return failure_result(raft_errc::invalid, "the target has too many callers");
  if (batch.messages.empty()) return failure_result(raft_errc::busy, "");
  handled_calls handled{batch.source, batch.messages.front().first};
  used_types result_types;
  auto obstacle = failure_result(raft_errc::invalid, "the leader cannot read a call");
  size_t result_bytes = 0;
  for (const auto& [id, bytes] : batch.messages) {
    if (maker_.is_entry_full() || result_bytes >= full_answer) break;
    auto result = table.earlier_result(batch.source, id);
    if (call_results_.contains({batch.source, id})) result = call_results_.at({batch.source, id});
    if (!result) {
      const auto m = address(parse_entry(bytes), to_own);
      if (!m || m->is_event()) break;
      const auto h = maker_.handle(*m);
      if (h.waits_for_members()) {
        obstacle = h.result;
        break;
      }
      result = call_results_[{batch.source, id}] = result_for_caller(h);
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

// Returns whether the response is handled, or kept for a retry.
bool evaluation::respond(std::string_view entry, const translator& to_own) {
  const auto m = maker_.is_entry_full() ? std::nullopt : address(parse_entry(entry), to_own);
  if (!m || !m->is(entity_message::kind::response)) return false;
  auto h = maker_.handle(*m);
  return !h.error || maker_.add_retry(*m, std::move(h));
}

// Only the oldest call takes a response, so a repeated one does nothing.
std::string evaluation::responses(const types_envelope& batch, const translator& to_own) {
  for (const auto& [id, entry] : batch.messages) {
    const auto* call = oldest_call(batch.target);
    if (call == nullptr || call->first != id) continue;
    if (respond(entry, to_own))
      finished_[batch.target] = id;
    else if (!maker_.has_steps())
      return failure_result(raft_errc::invalid, "a member cannot read a response");
  }
  maker_.add_step(finished_calls{batch.target, finished_[batch.target]});
  return {value_follows};
}

// If the responses do not fit into one entry, some calls remain. These keep the id by which the
// target knows their caller, since it may have handled them.
std::string evaluation::fail_calls(const std::string& target) {
  uint64_t count = 0;
  for (; const auto* call = oldest_call(target); ++count) {
    const auto sent = parse_entry(call->second).value_or(message_entry{});
    const auto make = draft().program().description().calls.at(sent.id).make_failure;
    if (!respond(make(call->first, sent.body, call_failed_by_operator).value_or(""), {})) break;
    finished_[target] = call->first;
  }
  if (count != 0)
    maker_.add_step(finished_calls{target, finished_[target], oldest_call(target) == nullptr});
  return result_with(count);
}

// An event that keeps failing is due within retry_ms or parked, so other timers are not looked at.
std::string evaluation::end_failures(std::optional<uint64_t> dropped) {
  const auto& timers = draft().store().asked().timers();
  const auto horizon = draft().now().value + entity_write::retry_ms;
  uint64_t count = 0;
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
    if (!m || !draft().store().content().index.failing.contains(m->id)) continue;
    if ((dropped && m->id != *dropped) || !draft().is_pending(agenda_id, *m)) continue;
    event_end end{m->is(entity_message::kind::timer), m->id, agenda_id};
    if (!dropped) end.retry = {timer_queue, "", draft().now().value + 1};
    maker_.add_outcome({.entity = m->to, .event = std::move(end)});
    ++count;
  }
  return result_with(count);
}

}  // namespace troupe::entity_detail
