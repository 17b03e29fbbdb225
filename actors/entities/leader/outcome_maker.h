// Runs handlers for one evaluation at a leader, decides whether their outcomes are within the
// bounds, and gathers them in entries for the log.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "actors/entities/leader/outcome_encoder.h"
#include "actors/entities/leader/turns.h"
#include "actors/entities/program/shard_requests.h"
#include "actors/entities/replica/entity_memory.h"
#include "actors/entities/replica/shard_draft.h"

namespace troupe::entity_detail {

class outcome_maker {
 public:
  // Only a leader checks these, so a release may change them.
  static constexpr size_t max_outcome_bytes = 40 << 20;
  static constexpr int64_t max_key_bytes = 256 << 20;  // in each queue
  static constexpr size_t max_call_bytes = 1 << 30;

  // The references must outlive it.
  outcome_maker(const shard_store& store, entity_cache& cache, outcome_encoder& encoder,
                turns& time, machine::moment now, free_space free)
      : draft_(store, now, &cache), encoder_(encoder), turns_(time), free_(free) {
    turns_.begin_evaluation();
  }

  const shard_draft& draft() const { return draft_; }
  // Nothing of this evaluation will be logged but a decision.
  bool has_decided() const { return !encoder_.decision().empty(); }
  // The entry should take no more steps. One further outcome would still fit into a batch. The
  // refusal of a harmful message is logged before the next one runs, which may crash as well.
  bool is_entry_full() const { return has_decided() || has_refused_ || entry_bytes_ >= 2 << 20; }
  // Whether the entry and the evaluation have room for one more handler of this source.
  bool take_turn(turns::source kind, std::string_view name = {}) {
    return !is_entry_full() && turns_.take(kind, name);
  }
  bool has_steps() const { return !entry_.steps.empty(); }
  uint64_t last_number() const { return last_number_; }
  struct new_task {
    uint64_t agenda_id = 0;
    type_hash wrapper = 0;
  };
  // Those that the handlers of this evaluation have run.
  const std::vector<new_task>& new_tasks() const { return new_tasks_; }

  // The next handlers answer a sender that converts their results so. Null: it reads any result.
  void set_sender(const translator* to_sender) { to_sender_ = to_sender; }

  struct attempt {
    uint64_t call_id = 0;  // that the sender of a call has got
    std::string earlier_error = {};
  };
  // Only runs the handler, unless it is suspect.
  handled_message run(const addressed_message& m, const attempt& a);
  // Runs the handler, and adds its outcome if it succeeds. `fired` is as in event_end.
  handled_message handle(const addressed_message& m, uint64_t fired = 0);
  // Adds an outcome in this program's types, or lets it fail at a bound.
  void admit(handled_message& h, bool ignores_memory = false);
  // Returns no error if the response is handled, or kept for a retry.
  caf::error respond(const addressed_message& m);
  // Adds the retry of a timer or response that has failed. Returns whether the members can read it.
  bool add_retry(const addressed_message& m, handled_message failed);
  // Logs the entity or row again, in the newest layout. One that cannot be migrated stays as it is.
  // Returns false if it must be tried again soon.
  bool migrate(const entity_id& entity);
  // Its state and effects must be in the agreed types.
  void add_outcome(entity_outcome&& o);
  // So must a row. A nullopt erases the record.
  void add_record(entity_id record, std::optional<std::string> value);
  // Erases all rows of this type that the entity has.
  void clear_rows(type_hash type, const entity_id& owner);
  void add_step(auto step) { entry_.steps.emplace_back(std::move(step)); }
  void add_task_step(task_step step);
  // The response is due work, so that the write adds only a few bytes for each task.
  void cancel_task(uint64_t agenda_id);
  void add_attempt_step(attempt_step step);
  void add_set_aside_step(set_aside_step step);
  void skip_ids(uint64_t up_to);
  // The entry's result is kept under this key.
  void set_key(idempotency_table::record key) { entry_.key = std::move(key); }
  // The error for a write that adds bytes, if there is no room for any.
  caf::error check_memory() const;
  // Returns the command with the steps so far, and begins the next one. It is valid until the next
  // call.
  std::string_view finish_entry(std::string result);

 private:
  absl::Status check_result(const addressed_message& request, std::string_view result) const;
  handled_message run_and_admit(const addressed_message& m, uint64_t fired);
  absl::Status encode(handled_message& h);
  void add_rows(row_changes&& rows);
  // Has the shard watch for outages during a retention that begins now; 0: none does.
  void open_window(uint64_t ms);
  void stop_task(uint64_t agenda_id);
  absl::Status add_migrated(const entity_id& entity);
  int64_t growth_of_timers(const entity_outcome& o) const;
  int64_t growth_of_state(const entity_outcome& o) const;
  caf::error take_space(int64_t of_records, int64_t of_effects, bool ignores_limits);
  caf::error check_queues(const handled_message& h, bool adds_timers) const;

  shard_draft draft_;
  outcome_encoder& encoder_;
  turns& turns_;
  free_space free_;
  const translator* to_sender_ = nullptr;
  uint64_t last_number_ = draft_.store().content().last_number;
  outcome_entry entry_{.begins_evaluation = true};
  size_t entry_bytes_ = 0;
  std::vector<new_task> new_tasks_;
  bool has_refused_ = false;
  const std::string head_ =
      bytes_of({for_shard(shard_request::outcomes), "", cluster_version::outcomes});
  std::string command_;
};

}  // namespace troupe::entity_detail
