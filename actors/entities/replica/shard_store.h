// The state of a shard, and how the steps of an outcome change it. It runs no code of the program,
// and decides nothing.
#pragma once

#include <map>
#include <string>

#include "actors/entities/replica/agenda_index.h"
#include "actors/entities/replica/attempt_table.h"
#include "actors/entities/replica/entity_table.h"
#include "actors/entities/replica/erasure_table.h"
#include "actors/entities/replica/queue_usage.h"
#include "actors/entities/replica/set_aside_table.h"
#include "actors/entities/replica/task_table.h"
#include "actors/replicated/library_state.h"
#include "actors/replicated/waiting/change_ring.h"

namespace troupe::entity_detail {

class entity_metrics;

inline const std::string& target_of(queue_id calls) { return group_of_shard(calls - 1); }

// What snapshots have of a shard beside its agenda.
struct shard_content {
  agenda_index index;
  std::map<type_hash, entity_table> tables;
  cow_map<uint64_t, std::string> errors;  // of those in agenda_index::failing
  uint64_t last_number = 0;               // of an outcome_entry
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
};

class shard_store {
 public:
  // `asked` and `context` are those of the machine that owns the store.
  shard_store(const shard_identity& identity, agenda& asked, const log_context& context)
      : program_(identity.program),
        group_(identity.group),
        metrics_(identity.metrics),
        asked_(asked),
        context_(context) {}

  const shard_program& program() const { return program_; }
  const std::string& group() const { return group_; }
  const agenda& asked() const { return asked_; }
  entity_metrics& metrics() const { return metrics_; }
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
  uint64_t entity_count() const;
  entity_keys list(type_hash type, const list_entities& what) const;
  queue_id queue_to(const entity_id& callee) const;
  // The timer, failed response, task or call set aside with this id, which must exist.
  addressed_message pending(uint64_t agenda_id) const;
  // Of the last attempt of a timer or response; empty if it has not failed.
  std::string error_of(const addressed_message& event) const;
  // What the entities, timers, calls and tasks take in memory, about.
  size_t bytes() const;

  bool sets_calls_aside() const { return cluster_ >= cluster_version::set_aside_calls; }
  bool logs_attempts() const { return cluster_ >= cluster_version::task_attempts; }
  const change_ring& recent_changes() const { return recent_changes_; }
  const queue_usage& usage() const { return usage_; }
  // When the target last answered, or got its first waiting call; nothing if no call waits.
  std::optional<log_time> last_progress(queue_id calls) const;

  // Replaces the content. The agenda must be the one that belongs to it.
  void load(shard_content content);
  // Call it for each decision, and after loading.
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
  void apply(skipped_ids ids) { asked_.skip_ids(ids.up_to); }
  void apply(freeze_step step) { content_.is_frozen = step.is_on; }

 private:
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

  const shard_program& program_;
  const std::string group_;
  entity_metrics& metrics_;
  agenda& asked_;
  const log_context& context_;
  shard_content content_;
  // The rest is derived.
  cluster_version cluster_ = cluster_version::none;
  translator from_agreed_;
  queue_usage usage_{0};
  change_ring recent_changes_;
  std::map<queue_id, log_time> progress_;
};

}  // namespace troupe::entity_detail
