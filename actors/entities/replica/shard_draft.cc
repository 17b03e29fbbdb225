#include "actors/entities/replica/shard_draft.h"

#include "proto/check.h"
#include "storage/try.h"

namespace troupe::entity_detail {

std::optional<entity_table::stored> shard_draft::find(const entity_id& entity) const {
  if (last_found_.first != entity) last_found_ = {entity, look_up(entity)};
  return last_found_.second;
}

std::optional<entity_table::stored> shard_draft::look_up(const entity_id& entity) const {
  const auto* table = store_.table_of(entity.type);
  if (table == nullptr) return std::nullopt;
  const auto changed = changed_.find(entity);
  if (changed == changed_.end()) return table->find(entity.key);
  const auto& state = changed->second.state;
  if (!state) return std::nullopt;
  return entity_table::stored{table->newest_layout(), *state};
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

}  // namespace troupe::entity_detail
