// Decides which attempts of tasks may begin, and logs what becomes of them, for one command.
//
// An attempt is in the log before its worker gets it. So the next leader leaves it alone while its
// courier goes on with it, a cancelled task knows whether it may have run, and a task that keeps
// ending its host's process is found out.
#pragma once

#include <map>
#include <string>

#include "actors/entities/leader/outcome_maker.h"
#include "actors/entities/program/attempt_changes.h"

namespace troupe::entity_detail {

class attempt_evaluation {
 public:
  // After a crash, the shard's tasks of that type pause. That doubles with each crash whose
  // suspects are still there.
  static constexpr uint64_t first_pause_ms = 5000;
  // The bound of that pause, and of a suspect's wait for hosts that are down.
  static constexpr uint64_t longest_wait_ms = 600'000;

  explicit attempt_evaluation(outcome_maker& maker) : maker_(maker) {}

  // Returns the command's result.
  std::string take(const attempt_changes& changes);

 private:
  // These return false if the attempt must not begin, or should stop.
  bool take_change(const attempt_change& change);
  bool begin(const attempt_change& change, attempt_record record);

  void count_as_lost(uint64_t agenda_id, attempt_record& record);
  void add_doubts(uint64_t agenda_id, attempt_record& record, uint64_t doubts, const char* why);
  void set_due(uint64_t agenda_id, uint64_t due, const char* error = nullptr);
  std::set<type_hash> paused_types() const;

  outcome_maker& maker_;
  const task_draft& draft_ = maker_.draft().tasks();
  const shard_store& store_ = maker_.draft().store();
  const uint64_t now_ = maker_.draft().now().value;
  bool has_all_hosts_ = false;
  attempt_receipt receipt_;
};

}  // namespace troupe::entity_detail
