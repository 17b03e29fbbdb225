#include "actors/entities/replica/shard_draft.h"

#include "actors/entities/replica/merged_scan.h"
#include "actors/entities/replica/row_tables.h"
#include "proto/check.h"
#include "storage/try.h"

namespace troupe::entity_detail {

std::optional<entity_table::stored> shard_draft::find(const entity_id& entity) const {
  if (last_found_.first != entity) last_found_ = {entity, find_record(entity)};
  return last_found_.second;
}

std::optional<entity_table::stored> shard_draft::state_in(const changed_entity& change,
                                                          const entity_table& table) {
  if (!change.state) return std::nullopt;
  return entity_table::stored{table.newest_layout(), *change.state};
}

std::optional<entity_table::stored> shard_draft::find_record(const entity_id& record) const {
  const auto* table = store_.table_of(record.type);
  if (table == nullptr) return std::nullopt;
  const auto changed = changed_.find(record);
  return changed != changed_.end() ? state_in(changed->second, *table) : table->find(record.key);
}

void shard_draft::scan_records(type_hash table, const key_range& range,
                               entity_table::visitor visit) const {
  const auto* stored = store_.table_of(table);
  if (stored == nullptr) return;
  scan_merged(
      changed_, table, range, [&](const changed_entity& c) { return state_in(c, *stored); },
      [&](entity_table::visitor below) { stored->scan(range, below); }, visit);
}

// Each set that is put takes a number of its table's changes.
uint64_t shard_draft::next_generation(type_hash rows) const {
  const auto* sets = store_.table_of(table_of_sets(rows));
  const auto in_draft = changed_sets_.find(rows);
  return (sets != nullptr ? sets->changes().last() : 0) +
         (in_draft != changed_sets_.end() ? in_draft->second : 0) + 1;
}

absl::StatusOr<std::optional<std::string>> shard_draft::load(const entity_id& entity) const {
  const auto stored = find(entity);
  if (!stored) return std::optional<std::string>();
  TROUPE_TRY_LET(auto own, store_.table_of(entity.type)->load(*stored, program().at(entity.type)));
  return std::optional(std::move(own));
}

bool shard_draft::has_timer(const entity_id& owner, uint64_t id) const {
  if (const auto changed = changed_.find(owner);
      changed != changed_.end() && id <= changed->second.erased_up_to)
    return false;
  if (ended_timers_.contains({id, owner})) return false;
  if (new_timers_.contains({id, owner})) return true;
  return store_.content().index.pending.contains({owner, id});
}

bool shard_draft::is_earlier(const entity_id& key, uint64_t id) const {
  const auto changed = changed_.find(key);
  return (changed != changed_.end() && id <= changed->second.erased_up_to) ||
         follow_ups_.contains(id) || store_.content().erasures.is_earlier(key, id);
}

bool shard_draft::is_pending(uint64_t agenda_id, const addressed_message& event) const {
  return !fired_.contains(agenda_id) &&
         (event.is(entity_message::kind::response) || has_timer(event.to, event.id));
}

bool shard_draft::has_stalled(queue_id calls) const {
  return store_.last_progress(calls).value_or(now()) + stall_ms <= now();
}

// It hands out ids as shard_store::apply does.
void shard_draft::add(const entity_outcome& o) {
  last_found_ = {};
  if (o.event) {
    const bool is_first_time = fired_.insert(o.event->fired).second;
    TROUPE_CHECK(is_first_time || o.event->fired == 0, "an evaluation fires a timer once");
    if (o.event->retry)
      ++last_id_;
    else
      ended_timers_.emplace(o.event->id, o.entity);
  }
  const bool follows_up = o.handles_response() && is_earlier(o.entity, o.event->id);
  for (const auto& effect : o.effects) {
    ++last_id_;
    if (follows_up) follow_ups_.insert(last_id_);
    if (effect.is_timer()) new_timers_.emplace(effect.imported_id.value_or(last_id_), o.entity);
    // Any other job is imported, or a call that is set aside.
    if (effect.is_job() && !effect.imported_id) tasks_.add(o.entity, last_id_);
    usage_.add(effect.queue, o.entity, queue_usage::size_in(effect.queue, effect.entry));
    auto& bytes = effect.is_call() ? call_bytes_ : timer_bytes_;
    bytes += cost_of(effect.entry);
  }
  for (const auto id : o.cancelled) ended_timers_.emplace(id, o.entity);
  if (o.erases()) changed_[o.entity] = {std::nullopt, last_id_};
  if (o.state.how == state_change::kind::whole) changed_[o.entity].state = o.state.bytes;
}

void shard_draft::add(const row_step& step) {
  last_found_ = {};
  const bool erases = step.state.how == state_change::kind::erased;
  changed_[step.record].state = erases ? std::nullopt : std::optional(step.state.bytes);
  if (erases) return;
  ++put_records_;
  put_record_bytes_ += step.state.bytes.size();
  if (const auto rows = table_of_sets(step.record.type); store_.is_table_of_rows(rows))
    ++changed_sets_[rows];
}

}  // namespace troupe::entity_detail
