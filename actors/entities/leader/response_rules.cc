#include "actors/entities/leader/response_rules.h"

#include <algorithm>
#include <map>
#include <string>

#include "absl/strings/str_cat.h"
#include "actors/protocol/messages/errors.h"
#include "actors/protocol/recorder/key_text.h"
#include "actors/replicated/types/response.h"
#include "proto/check.h"

namespace troupe::entity_detail {
namespace {

const entity_handler* handler_for(const entity_id& receiver,
                                  const std::map<type_hash, entity_handler>& handlers) {
  const auto found = handlers.find(receiver.type);
  return found != handlers.end() ? &found->second : nullptr;
}

// The entity itself or an operator has ended this one call or task, so it is no news to either.
bool is_intended(const call_end& end) {
  if (!end.is_of_task) return end.error == call_dropped_by_operator;
  return end.error == task_cancelled || end.error == task_cancelled_in_time ||
         end.error == call_failed_by_operator;
}

handled_message kept_for_operator(const addressed_message& m, const call_end& end,
                                  const char* why) {
  auto h = without_effect(m);
  const auto subject = end.is_of_task ? "its task" : "its call to the " + key_text(m.from.key);
  h.fail(handled_message::cause::handler,
         make_error(raft_errc::invalid,
                    absl::StrCat(subject, " ", why, ": ", codec::bare_text_of_error(end.error))));
  return h;
}

// A refund that only changes an erased entity would vanish with that change.
bool has_lost_refund(const handled_message& h, const call_end& end) {
  return !h.error && h.has_discarded_changes && !end.is_of_task &&
         end.outcome == call_outcome::refused && !is_intended(end) &&
         std::ranges::all_of(h.outcome.effects, &entity_effect::is_timer);
}

}  // namespace

std::optional<handled_message> run_response(const shard_draft& shard, const addressed_message& m) {
  TROUPE_CHECK(m.is(entity_message::kind::response), "only a response tells how a call has ended");
  if (m.is_notification) return without_effect(m);
  const auto end = m.type->end_in(m.entry.body);
  const auto* handler = handler_for(m.to, m.type->handlers);
  if (!end.is_of_task && !end.has_result && end.outcome != call_outcome::refused) {
    if (const auto* own = handler_for(m.to, m.type->unanswered_handlers))
      return run_handler(shard, shard, m, *own);
    // The handler of the response would take it for a refusal. A workflow's tells them apart.
    if (handler != nullptr && !shard.program().at(m.to.type).is_workflow)
      return kept_for_operator(m, end, "has no answer, and it has no handler for `unanswered`");
  }
  if (handler == nullptr) {
    if (end.outcome == call_outcome::handled || is_intended(end)) return without_effect(m);
    return kept_for_operator(m, end, "has failed, and it has no handler for the response");
  }
  auto h = run_handler(shard, shard, m, *handler);
  if (h && has_lost_refund(*h, end))
    return kept_for_operator(m, end, "was refused after it was erased, so it takes no refund");
  return h;
}

}  // namespace troupe::entity_detail
