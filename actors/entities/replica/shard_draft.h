// A shard as it will be after the outcomes that are made but not applied yet. Handlers run on it,
// so that many writes, also of one key, share a commit.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "actors/entities/replica/entity_cache.h"
#include "actors/entities/replica/shard_store.h"
#include "actors/entities/replica/task_draft.h"
#include "actors/machine.h"

namespace troupe::entity_detail {

class shard_draft final : public effect_limits {
 public:
  // After so long without an answer a target counts as down, and writers no longer wait for it.
  static constexpr uint64_t stall_ms = 10'000;

  // `store` and `cache` must outlive the draft, and the store not change meanwhile.
  shard_draft(const shard_store& store, machine::moment at, entity_cache* cache = nullptr)
      : store_(store), at_{std::max(at.time, store.asked().now()), at.offset}, cache_(cache) {}

  const shard_store& store() const { return store_; }
  const shard_program& program() const { return store_.program(); }
  // Null unless a leader evaluates.
  entity_cache* cache() const { return cache_; }
  log_time now() const { return at_.time; }
  std::chrono::milliseconds calendar_time() const {
    return std::chrono::milliseconds(now().value) - at_.offset;
  }
  uint64_t last_id() const { return last_id_; }

  std::optional<entity_table::stored> find(const entity_id& entity) const;
  // As entity_table::load; nullopt if the key is not stored.
  absl::StatusOr<std::optional<std::string>> load(const entity_id& entity) const;
  // These are for the records of row_tables.h. The range has an end.
  std::optional<entity_table::stored> find_record(const entity_id& record) const;
  void scan_records(type_hash table, const key_range& range, entity_table::visitor visit) const;
  // For a new set of rows of this type. No earlier set has had it.
  uint64_t next_generation(type_hash rows) const;
  // `id` is the one that the entity has got.
  bool has_timer(const entity_id& owner, uint64_t id) const;
  // As in erasure_table.
  bool is_earlier(const entity_id& key, uint64_t id) const;
  const task_draft& tasks() const { return tasks_; }
  task_draft& tasks() { return tasks_; }
  // Whether this timer of the store's agenda is still there.
  bool is_pending(uint64_t agenda_id, const addressed_message& event) const;
  bool is_full(queue_id calls, const entity_id& caller) const override {
    return usage_.is_full(calls, caller);
  }
  caf::error check_task() const override { return {}; }
  bool has_stalled(queue_id calls) const;
  // These count what the draft adds, and not what it frees.
  const queue_usage& usage() const { return usage_; }
  size_t timer_bytes() const { return timer_bytes_; }
  size_t call_bytes() const { return call_bytes_; }
  size_t put_records() const { return put_records_; }  // those of row_tables.h
  size_t put_record_bytes() const { return put_record_bytes_; }

  // Its state is whole, and in the table's newest layout.
  void add(const entity_outcome& o);
  void add(const row_step& step);
  void skip_ids(uint64_t up_to) { last_id_ = std::max(last_id_, up_to); }

 private:
  struct changed_entity {
    std::optional<std::string> state;
    uint64_t erased_up_to = 0;  // its timers up to this id are gone
  };

  static std::optional<entity_table::stored> state_in(const changed_entity& change,
                                                      const entity_table& table);

  const shard_store& store_;
  const machine::moment at_;
  entity_cache* const cache_;
  uint64_t last_id_ = store_.asked().last_id();
  std::map<entity_id, changed_entity> changed_;
  std::map<type_hash, uint64_t> changed_sets_;  // by the type of row: how often a set was put
  size_t put_records_ = 0, put_record_bytes_ = 0;
  // A write looks its entity up several times.
  mutable std::pair<entity_id, std::optional<entity_table::stored>> last_found_;
  // By the ids that their entities have got.
  std::set<std::pair<uint64_t, entity_id>> new_timers_, ended_timers_;
  std::set<uint64_t> fired_;       // by their ids in the agenda
  std::set<uint64_t> follow_ups_;  // as in erasure_table
  task_draft tasks_{store_.content().tasks, store_.content().attempts};
  queue_usage usage_ = store_.usage().overlay();
  size_t timer_bytes_ = store_.asked().timers().bytes() + store_.asked().jobs().bytes(),
         call_bytes_ = store_.asked().calls().bytes();
};

}  // namespace troupe::entity_detail
