// The state of a shard, and how the steps of an outcome change it. It runs no code of the program,
// and decides nothing.
#pragma once

#include <map>
#include <string>

#include "actors/replicated/effects/agenda.h"
#include "actors/replicated/entities/agenda_index.h"
#include "actors/replicated/entities/entity_table.h"
#include "actors/replicated/entities/queue_usage.h"
#include "actors/replicated/entities/set_aside_table.h"
#include "actors/replicated/entities/task_table.h"

namespace troupe::entity_detail {

class entity_metrics;

inline const std::string& target_of(queue_id calls) { return group_of_shard(calls - 1); }

// What snapshots have of a shard beside its agenda.
struct shard_content {
  agenda_index index;
  std::map<type_hash, entity_table> tables;
  bool logs_outcomes = false;
  cow_map<uint64_t, std::string> errors;  // of those in agenda_index::failing
  uint64_t last_number = 0;               // of an outcome_entry
  uint64_t requests_up_to = 0;  // the end of the part of the log that has requests, if any
  task_table tasks;
  bool is_frozen = false;  // it takes no request that writes, and fires no timer or task
  set_aside_table set_aside;
};

class shard_store {
 public:
  explicit shard_store(const shard_program& program) : program_(program) {}

  // Both must outlive all further calls.
  void attach(agenda& asked, entity_metrics& metrics) {
    asked_ = &asked;
    metrics_ = &metrics;
  }
  void set_founding(uint64_t founding) { founding_ = founding; }
  void set_group(const std::string& name) { group_ = name; }
  void set_version(machine_version now) { version_ = now; }

  const shard_program& program() const { return program_; }
  const std::string& group() const { return group_; }
  const agenda& asked() const { return *asked_; }
  entity_metrics& metrics() const { return *metrics_; }
  uint64_t founding() const { return founding_; }
  shard_content& content() { return content_; }
  const shard_content& content() const { return content_; }
  bool logs_outcomes() const { return content_.logs_outcomes; }
  machine_version version() const { return version_; }
  // The version that the handlers of this type see.
  uint64_t version_of(type_hash type) const;
  // Null if the type has none yet.
  const entity_table* table_of(type_hash type) const;
  entity_keys list(type_hash type, const list_entities& what) const;
  queue_id queue_to(const entity_id& callee) const;
  // The timer, failed response, task or call set aside with this id, which must exist.
  addressed_message pending(uint64_t agenda_id) const;
  // Of the last attempt of a timer or response; empty if it has not failed.
  std::string error_of(const addressed_message& event) const;
  // What the entities, timers, calls and tasks take in memory, about.
  size_t bytes() const;

  // -- only while it logs outcomes --
  bool sets_calls_aside() const { return cluster_ >= cluster_version::set_aside_calls; }
  const queue_usage& usage() const { return usage_; }
  // When the target last answered, or got its first waiting call; nothing if no call waits.
  std::optional<log_time> last_progress(queue_id calls) const;

  // Call it for each decision of cluster version 5 or later, and after loading a snapshot with one.
  void follow(const agreed_types& agreed);
  // Call it after loading such a snapshot.
  void count_queues();
  // These throw if the step does not fit the state.
  void apply(entity_outcome&& o);
  void apply(const handled_calls& calls);
  void apply(const finished_calls& calls);
  void apply(const migration_step& step);
  void apply(task_step&& step);
  void apply(set_aside_step&& step);
  void apply(skipped_ids ids) { asked_->skip_ids(ids.up_to); }
  void apply(freeze_step step) { content_.is_frozen = step.is_on; }

 private:
  void change_state(const entity_id& entity, const state_change& change);
  void end_event(const entity_id& entity, event_end event);
  std::string in_own_types(entity_effect& effect) const;
  void add_effect(const entity_id& owner, entity_effect effect);
  uint64_t add_timer(const entity_id& owner, uint64_t due, std::string entry);
  std::string take_timer(const entity_id& owner, uint64_t agenda_id);
  void cancel_timer(const entity_id& owner, uint64_t id);
  void cancel_all_timers(const entity_id& owner);
  void forget_failure(const entity_id& owner, uint64_t id);
  void count_call(const std::string& entry, int sign);

  const shard_program& program_;
  agenda* asked_ = nullptr;
  entity_metrics* metrics_ = nullptr;
  uint64_t founding_ = 0;
  std::string group_;
  machine_version version_ = program_.machine_versions().oldest;
  shard_content content_;
  // The rest is derived.
  cluster_version cluster_ = cluster_version::none;
  translator from_agreed_;
  queue_usage usage_{0};
  std::map<queue_id, log_time> progress_;
};

}  // namespace troupe::entity_detail
