#include "actors/entities/leader/due_work.h"

#include <algorithm>

#include "actors/entities/leader/task_evaluation.h"

namespace troupe::entity_detail {
namespace {

// A freeze keeps the entities of a retired type, so that they can be exported.
bool needs_migration(const shard_store& store, const entity_table& table) {
  return table.migrates_from() && !(table.is_retired() && store.content().is_frozen);
}

}  // namespace

log_time due_work::due(const shard_store& store) const {
  const auto now = store.asked().now();
  auto first = store.asked().end_of_pause();
  const auto consider = [&first](log_time at) { first = earlier_of(first, at); };
  for (const auto& [type, table] : store.content().tables)
    if (needs_migration(store, table)) consider(std::max(now.next(), next_migration_));
  if (const auto& calls = store.content().set_aside.by_time(); !calls.empty())
    consider(log_time(calls.begin()->first));
  if (store.content().tasks.cancelled() != 0) consider(std::max(now.next(), next_cancelled_));
  if (store.content().is_frozen) return first;
  const auto& timers = store.asked().timers().by_time();
  if (has_pass(store)) consider(next_pass_);
  if (const auto next = has_pass(store) ? timers.upper_bound(reached_) : timers.begin();
      next != timers.end())
    consider(log_time(next->first));
  // An entry with that time hands the task to its courier.
  consider(store.content().tasks.next_due_after(now));
  return first;
}

void due_work::run(outcome_maker& maker, incoming_calls& calls) {
  if (maker.draft().store().content().tasks.cancelled() != 0 &&
      !task_evaluation(maker).respond_to_cancelled())
    next_cancelled_ = maker.draft().now() + entity_write::wait_for_members_ms;
  if (!maker.draft().store().content().is_frozen) fire_timers(maker);
  calls.run_due();
  if (maker.draft().now() < next_migration_) return;
  for (const auto& [type, table] : maker.draft().store().content().tables)
    if (needs_migration(maker.draft().store(), table)) return migrate_some(maker, type, table);
}

void due_work::migrate_some(outcome_maker& maker, type_hash type, const entity_table& table) {
  constexpr size_t keys_per_step = 1024;
  auto next = table.states().lower_bound(*table.migrates_from());
  const auto end = table.states().end();
  for (size_t i = 0; i < keys_per_step && next != end; ++i, ++next) {
    const entity_id entity{type, next->first};
    const auto stored = maker.draft().find(entity);
    if (!stored || !table.is_outdated(stored->layout)) continue;
    if (!maker.take_turn(turns::source::migration)) break;
    if (table.is_retired()) maker.add_outcome({entity, {state_change::kind::erased}});
    if (table.is_retired() || maker.migrate(entity)) continue;
    next_migration_ = maker.draft().now() + entity_write::wait_for_members_ms;
    break;
  }
  maker.add_step(migration_step{type, next != end ? std::optional(next->first) : std::nullopt});
}

void due_work::fire_timers(outcome_maker& maker) {
  const auto& draft = maker.draft();
  const auto& timers = draft.store().asked().timers();
  const auto is_due = [&](auto timer) {
    return timer != timers.by_time().end() && timer->first <= draft.now().value;
  };
  // The pass must first get through the timers that were due when it was to end.
  auto next = timers.by_time().upper_bound(reached_);
  const bool is_over =
      draft.now() >= next_pass_ && (!is_due(next) || next->first > next_pass_.value);
  if (!has_pass(draft.store()) || is_over) {
    waiting_.clear();
    reached_ = {};
    next_pass_ = {};
    next = timers.by_time().begin();
  }
  for (auto left = draft.program().description().max_timers_per_batch;
       left > 0 && is_due(next) && maker.take_turn(turns::source::timers); --left) {
    reached_ = *next++;
    const auto id = reached_.second;
    const auto m = draft.program().address(timers.all().at(id).second);
    if (m && draft.is_pending(id, *m) && !waiting_.contains(m->to)) fire(maker, id, *m);
  }
}

void due_work::fire(outcome_maker& maker, uint64_t id, const addressed_message& m) {
  using why = handled_message::cause;
  constexpr uint64_t short_wait_ms = 50;
  auto h = maker.handle(m, id);
  if (h.has_failed_by(why::handler) || h.is_refused()) {
    maker.add_retry(m, std::move(h));
  } else if (h.error) {
    const auto again =
        maker.draft().now() +
        (h.failed_by == why::full_queue ? short_wait_ms : entity_write::wait_for_members_ms);
    next_pass_ = waiting_.empty() ? again : std::min(next_pass_, again);
    waiting_.insert(m.to);
  }
}

}  // namespace troupe::entity_detail
