#include "actors/entities/leader/first_attempts.h"

#include <algorithm>

namespace troupe::entity_detail {
namespace {

// After a crash, attempt_evaluation decides what may begin.
bool may_begin_first_attempts(const shard_store& store) {
  return !store.content().is_frozen && !store.asked().is_held() &&
         std::ranges::none_of(store.content().attempts.all(), [](const auto& attempt) {
           return attempt.second.state == attempt_record::phase::crashed;
         });
}

// Looks at the `left` oldest due tasks, so a new task never takes the room of one that waits.
void begin_oldest(outcome_maker& maker, type_hash wrapper, uint64_t left, attempt_id attempt) {
  const auto& tasks = maker.draft().tasks();
  const auto now = maker.draft().now().value;
  const auto look_at = [&](uint64_t agenda_id) {
    if (!tasks.is_pending(agenda_id) || tasks.progress_of(agenda_id)->due > now) return;
    --left;
    if (tasks.progress_of(agenda_id)->failed_attempts == 0 && tasks.record_of(agenda_id).is_empty())
      maker.add_attempt_step({agenda_id, {attempt, attempt_record::phase::running}});
  };
  const auto& stored = maker.draft().store().content().tasks.by_type();
  if (const auto queue = stored.find(wrapper); queue != stored.end())
    for (auto t = queue->second.begin(); t != queue->second.end() && t->first <= now && left > 0;
         ++t)
      look_at(t->second);
  for (auto t = maker.new_tasks().begin(); t != maker.new_tasks().end() && left > 0; ++t)
    if (t->wrapper == wrapper) look_at(t->agenda_id);
}

}  // namespace

void begin_first_attempts(outcome_maker& maker, const attempt_offer& offer) {
  if (offer.max_running.empty() || !may_begin_first_attempts(maker.draft().store())) return;
  for (const auto& [wrapper, max_running] : offer.max_running)
    begin_oldest(maker, wrapper, max_running, attempt_id::by_offer_of(offer.courier));
}

}  // namespace troupe::entity_detail
