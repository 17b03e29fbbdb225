#include "actors/entities/leader/response_rules.h"

#include <algorithm>
#include <map>
#include <string>

#include "absl/strings/str_cat.h"
#include "actors/programs/description/response.h"
#include "actors/protocol/messages/errors.h"
#include "actors/protocol/recorder/key_text.h"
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

// How the error begins with which a response stays listed after its calls and tasks have started.
// The agenda stores only the text of a failure, so that text marks such a response.
constexpr char discarded_refund[] = "a refund may be lost, since this entity was erased";

caf::error error_about(const addressed_message& m, const call_end& end, absl::string_view why) {
  const auto subject = end.is_of_task ? "its task" : "its call to the " + key_text(m.from.key);
  return make_error(
      raft_errc::invalid,
      absl::StrCat(why, "; ", subject, " has ended with: ", codec::bare_text_of_error(end.error)));
}

handled_message kept_for_operator(const addressed_message& m, const call_end& end,
                                  absl::string_view why) {
  return unhandled(m, handled_message::cause::handler, error_about(m, end, why));
}

// A refund that changes an erased entity vanishes with that change. If the handler has started a
// call or a task, that may be the refund, so it runs, and the response is not handled again.
std::optional<handled_message> run_refusal(const shard_draft& shard, const addressed_message& m,
                                           const call_end& end, const entity_handler& handler) {
  if (codec::bare_text_of_error(shard.store().error_of(m)).starts_with(discarded_refund))
    return kept_for_operator(m, end, discarded_refund);
  auto h = run_handler(shard, shard, m, handler);
  if (!h || h->error || !h->has_discarded_changes) return h;
  if (std::ranges::all_of(h->outcome.effects, &entity_effect::is_timer))
    return kept_for_operator(m, end,
                             "this entity was erased, so its handler cannot change it: forward a "
                             "refund with `fx.call`, or return if `is_for_earlier_entity`");
  h->notice = error_about(m, end, discarded_refund);
  return h;
}

}  // namespace

std::optional<handled_message> run_response(const shard_draft& shard, const addressed_message& m) {
  TROUPE_CHECK(m.is(entity_message::kind::response), "only a response tells how a call has ended");
  if (m.is_notification) return without_effect(m);
  const auto* handler = handler_for(m.to, m.type->handlers);
  // Most responses have a result. No rule below concerns those, so they are decoded only once.
  if (handler != nullptr)
    if (auto h = run_handler(shard, shard, m, {handler->run_with_result})) return h;
  const auto end = m.type->end_in(m.entry.body);
  if (!end.is_of_task && !end.has_result && end.outcome != call_outcome::refused) {
    if (const auto* own = handler_for(m.to, m.type->unanswered_handlers))
      return run_handler(shard, shard, m, *own);
    // The handler of the response would take it for a refusal. A workflow fails the step.
    if (handler != nullptr && !shard.program().at(m.to.type).is_workflow)
      return kept_for_operator(m, end, "it has no handler for `unanswered`");
  }
  if (handler == nullptr) {
    if (end.outcome == call_outcome::handled || is_intended(end)) return without_effect(m);
    return kept_for_operator(m, end, "it has no handler for the response");
  }
  const bool is_refusal = !end.is_of_task && end.outcome == call_outcome::refused;
  return is_refusal && !is_intended(end) ? run_refusal(shard, m, end, *handler)
                                         : run_handler(shard, shard, m, *handler);
}

}  // namespace troupe::entity_detail
