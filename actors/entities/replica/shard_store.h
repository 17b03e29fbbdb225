// The state of a shard, and how the steps of an outcome change it. It runs no code of the program,
// and decides nothing.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "actors/entities/replica/agenda_index.h"
#include "actors/entities/replica/attempt_table.h"
#include "actors/entities/replica/entity_table.h"
#include "actors/entities/replica/erasure_table.h"
#include "actors/entities/replica/queue_usage.h"
#include "actors/entities/replica/set_aside_table.h"
#include "actors/entities/replica/task_table.h"
#include "actors/programs/library_state.h"
#include "actors/programs/served_clock.h"
#include "actors/programs/waiting/change_ring.h"

namespace troupe::entity_detail {

class entity_metrics;

inline const std::string& target_of(queue_id calls) { return group_of_shard(calls - 1); }

// What snapshots have of a shard beside its agenda.
struct shard_content {
  explicit shard_content(std::unique_ptr<record_store> empty) : records(std::move(empty)) {}
  // A new table gets `schema` for its computed states.
  entity_table& table_for(type_hash type, const std::string& schema) {
    return tables.try_emplace(type, *records, schema).first->second;
  }

  std::unique_ptr<record_store> records;  // of the tables
  agenda_index index;
  std::map<type_hash, entity_table> tables;  // of the entities, and those of row_tables.h
  cow_map<uint64_t, std::string> errors;     // of those in agenda_index::failing
  uint64_t last_number = 0;                  // of an outcome_entry
  uint64_t requests_up_to = 0;  // the end of the part of the log that has requests, if any
  task_table tasks;
  bool is_frozen = false;  // it takes no request that writes, and fires no timer or task
  set_aside_table set_aside;
  attempt_table attempts;
  erasure_table erasures;
};

// Which shard a machine is, and where it counts its handlers. Both must outlive the machine.
struct shard_identity {
  const shard_program& program;
  std::string group;  // empty: the shard takes all keys
  entity_metrics& metrics;
  std::function<std::unique_ptr<record_store>()> make_store = make_memory_store;
};

class shard_store {
 public:
  // `library` and `context` are those of the machine that owns the store.
  shard_store(const shard_identity& identity, library_state& library, const log_context& context)
      : identity_(identity),
        asked_(library.asked),
        clock_(library.clock),
        context_(context),
        content_(identity.make_store()) {
    derive_from_content();
  }

  const shard_identity& identity() const { return identity_; }
  const shard_program& program() const { return program_; }
  const std::string& group() const { return identity_.group; }
  const agenda& asked() const { return asked_; }
  const served_clock& clock() const { return clock_; }
  entity_metrics& metrics() const { return identity_.metrics; }
  uint64_t founding() const { return context_.founding; }
  shard_content& content() { return content_; }
  const shard_content& content() const { return content_; }
  machine_version version() const { return context_.version; }
  // The version that the handlers of this type see.
  uint64_t version_of(type_hash type) const;
  // The same, but never one that only another type declares.
  uint64_t own_version_of(type_hash type) const;
  // Null if the type has none yet.
  const entity_table* table_of(type_hash type) const;
  // For each table of rows the type of their owners. The program may have dropped a retired one.
  const std::map<type_hash, type_hash>& row_owners() const { return row_owners_; }
  bool is_table_of_rows(type_hash table) const { return row_owners_.contains(table); }
  uint64_t entity_count() const;
  entity_keys list(type_hash type, const list_entities& what) const;
  queue_id queue_to(const entity_id& callee) const;
  // The timer, failed response, task or call set aside with this id, which must exist.
  addressed_message pending(uint64_t agenda_id) const;
  // Of the last attempt of a timer or response; empty if it has not failed.
  std::string error_of(const addressed_message& event) const;
  // What the tables take in their record_store, and all else in memory, about.
  size_t record_bytes() const;
  size_t other_bytes() const;

  // False before the first decision, and in the part of an old log that has requests.
  bool has_outcomes() const { return cluster_ >= cluster_version::outcomes; }
  bool has_notifications() const { return cluster_ >= cluster_version::call_outcomes; }
  bool has_large_runs() const { return cluster_ >= cluster_version::large_runs; }
  bool has_expiry() const { return cluster_ >= cluster_version::expiry; }
  const change_ring& recent_changes() const { return recent_changes_; }
  const queue_usage& usage() const { return usage_; }
  // When the target last answered, or got its first waiting call; nothing if no call waits.
  std::optional<log_time> last_progress(queue_id calls) const;

  // An assignment would destroy the old record_store before the tables in it.
  void replace(shard_content content) { std::swap(content_, content); }
  // Call it after the content or the agenda was changed in another way than by `apply`.
  void derive_from_content();
  // Call it for each decision, and after derive_from_content.
  void follow(const agreed_types& agreed);
  // The leader is to look for outdated states again.
  void begin_migrations();
  // These throw if the step does not fit the state.
  void apply(entity_outcome&& o);
  void apply(const handled_calls& calls);
  void apply(const finished_calls& calls);
  void apply(const migration_step& step);
  void apply(task_step&& step);
  void apply(set_aside_step&& step);
  void apply(const attempt_step& step);
  void apply(const late_response_step& step);
  void apply(const earlier_task_step& step) {
    content_.erasures.add_follow_up(step.owner, step.id);
  }
  void apply(const row_step& step);
  void apply(const purge_step& step);
  void apply(window_step step) { clock_.open_window(step.ms); }
  void apply(skipped_ids ids) { asked_.skip_ids(ids.up_to); }
  void apply(freeze_step step) { content_.is_frozen = step.is_on; }

 private:
  bool logs_attempts() const { return cluster_ >= cluster_version::task_attempts; }
  void follow_rows(const agreed_types& agreed, const std::string& owner, uint64_t version);
  void change_record(entity_table& table, const std::string& key, const state_change& change);
  void change_state(const entity_id& entity, const state_change& change);
  void end_event(const entity_id& entity, event_end event);
  std::string in_own_types(entity_effect& effect) const;
  void add_effect(const entity_id& owner, entity_effect effect);
  uint64_t add_timer(const entity_id& owner, uint64_t due, std::string entry);
  std::string take_timer(const entity_id& owner, uint64_t agenda_id);
  void add_job(const entity_id& owner, std::string entry, std::optional<uint64_t> imported_id);
  void end_job(const entity_id& owner, uint64_t agenda_id);
  void cancel_timer(const entity_id& owner, uint64_t id);
  void cancel_all_timers(const entity_id& owner);
  void forget_failure(const entity_id& owner, uint64_t id);
  bool may_get_response(const entity_id& key) const;
  void review_erasure(const entity_id& key);
  void count_call(const std::string& entry, int sign);

  const shard_identity identity_;
  const shard_program& program_ = identity_.program;
  agenda& asked_;
  served_clock& clock_;
  const log_context& context_;
  shard_content content_;
  // The rest is derived.
  cluster_version cluster_ = cluster_version::none;
  translator from_agreed_;
  std::map<type_hash, type_hash> row_owners_;
  queue_usage usage_{0};
  change_ring recent_changes_;
  std::map<queue_id, log_time> progress_;
};

}  // namespace troupe::entity_detail
