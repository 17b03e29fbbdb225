#include "actors/entities/leader/due_work.h"

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "actors/entities/leader/expiry.h"
#include "actors/entities/leader/task_evaluation.h"
#include "actors/entities/replica/row_tables.h"

namespace troupe::entity_detail {
namespace {

// A freeze keeps the entities of a retired type, so that they can be exported. Retired rows are
// only erased, through their sets.
bool needs_migration(const shard_store& store, type_hash type, const entity_table& table) {
  if (!table.migrates_from()) return false;
  if (table.is_retired()) return !store.content().is_frozen;
  return store.program().find(type) != nullptr &&
         !store.program().description().types.retired.contains(type);
}

bool runs_timers_and_tasks(const shard_store& store) {
  return !store.content().is_frozen && !store.asked().is_held();
}

struct outdated_keys {
  std::vector<std::string> keys;
  std::optional<std::string> next;  // where the pass goes on after them
};

outdated_keys next_outdated(const entity_table& table) {
  constexpr size_t keys_per_step = 1024, bytes_per_step = 1 << 20;
  outdated_keys found;
  size_t count = 0, bytes = 0;
  table.scan({table.migrates_from().value_or("")}, [&](auto key, const auto& stored) {
    if (count++ == keys_per_step || bytes >= bytes_per_step) found.next = key;
    if (!found.next && table.is_outdated(stored.layout)) found.keys.emplace_back(key);
    bytes += stored.bytes.size();
    return !found.next;
  });
  return found;
}

void erase_retired(outcome_maker& maker, const entity_id& record) {
  const auto& owners = maker.draft().store().row_owners();
  if (const auto rows = owners.find(table_of_sets(record.type)); rows != owners.end())
    maker.clear_rows(rows->first, {rows->second, record.key});
  else
    maker.add_outcome({record, {state_change::kind::erased}});
}

}  // namespace

log_time due_work::due(const shard_store& store) const {
  const auto now = store.asked().now();
  auto first = store.asked().end_of_pause();
  const auto consider = [&first](log_time at) { first = earlier_of(first, at); };
  for (const auto& [type, table] : store.content().tables)
    if (needs_migration(store, type, table)) consider(std::max(now.next(), next_migration_));
  if (has_erased_rows(store)) consider(std::max(now.next(), purge_.next_step()));
  if (const auto& calls = store.content().set_aside.by_time(); !calls.empty())
    consider(log_time(calls.begin()->first));
  if (store.content().tasks.cancelled() != 0) consider(std::max(now.next(), next_cancelled_));
  if (!runs_timers_and_tasks(store)) return first;
  if (const auto at = next_expiry_step(store)) consider(std::max(now.next(), at));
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
  if (runs_timers_and_tasks(maker.draft().store())) add_expiry_step(maker);
  if (maker.draft().store().content().tasks.cancelled() != 0 &&
      !task_evaluation(maker).respond_to_cancelled())
    next_cancelled_ = maker.draft().now() + entity_write::wait_for_members_ms;
  if (runs_timers_and_tasks(maker.draft().store())) fire_timers(maker);
  calls.run_due();
  const auto& store = maker.draft().store();
  const auto outdated = std::ranges::find_if(store.content().tables, [&](const auto& table) {
    return needs_migration(store, table.first, table.second);
  });
  if (outdated != store.content().tables.end() && maker.draft().now() >= next_migration_)
    migrate_some(maker, outdated->first, outdated->second);
  // This comes last, or the migration would put a row that is purged.
  if (has_erased_rows(store) && maker.take_turn(turns::source::erased_rows)) purge_.add_step(maker);
}

// The pass goes on only if the store then reaches the maker's last entry. Otherwise some of the
// timers that it has passed have not fired after all.
void due_work::on_evaluated(const outcome_maker& maker) {
  valid_at_ = maker.last_number();
  purge_.on_evaluated(maker.draft());
}

void due_work::migrate_some(outcome_maker& maker, type_hash type, const entity_table& table) {
  auto [keys, next] = next_outdated(table);
  for (auto& key : keys) {
    const entity_id entity{type, std::move(key)};
    const auto stored = maker.draft().find(entity);
    if (!stored || !table.is_outdated(stored->layout)) continue;
    if (maker.take_turn(turns::source::migration)) {
      if (table.is_retired()) erase_retired(maker, entity);
      if (table.is_retired() || maker.migrate(entity)) continue;
      next_migration_ = maker.draft().now() + entity_write::wait_for_members_ms;
    }
    next = entity.key;
    break;
  }
  maker.add_step(migration_step{type, std::move(next)});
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
