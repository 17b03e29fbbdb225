// The attempts of one courier, and what it has yet to log of them. It has no actor, clock or I/O.
//
//   offered ──its turn──► claiming ──the log has it──► running ──► ended ──the log has that──►
//   closed
//
// An attempt that the leader has begun by itself is `running` from the start.
//
// A task has one open attempt at most, which bounds all queues here.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <set>
#include <vector>

#include "actors/entities/program/attempt_changes.h"
#include "actors/entities/program/shard_requests.h"
#include "actors/entities/tasks/task_attempt.h"

namespace troupe::entity_detail {

class open_attempts {
 public:
  explicit open_attempts(std::function<void(attempt_order)> to_runner)
      : to_runner_(std::move(to_runner)) {}

  // Tasks go by their ids in the agenda.
  std::set<uint64_t> tasks() const;
  // With those that have only a change to log.
  std::set<uint64_t> stopping() const;
  bool contains(uint64_t task) const { return open_.contains(task); }
  size_t count(type_hash wrapper) const {
    return counts_.contains(wrapper) ? counts_.at(wrapper) : 0;
  }
  // Those that have not ended, by their wrappers.
  std::map<type_hash, size_t> count_live() const;
  bool awaits_turn(type_hash wrapper) const;
  bool has_running() const;
  // Nothing is open, or left to log.
  bool is_settled() const { return open_.empty() && changes_.empty() && reports_.empty(); }
  // Whether the runner still has an attempt that has timed out.
  bool awaits_late_result();

  void offer(attempt_ptr a);
  // For an attempt that the leader has begun, and that is not to run here.
  void decline(const attempt_ptr& a);
  // Its attempt is to end soon, and stays open until then.
  void stop(uint64_t task);
  // Claims a stopping task without a worker, which the shard always refuses.
  void claim_orphan(const due_task& task, attempt_id id);
  // For an event without a result.
  void on_event(const attempt_event& e);
  // For the others. Returns false if the attempt is no longer of interest.
  bool on_result(const attempt_event& e, task_report report);
  // The task needs no attempt any more.
  void close(uint64_t task);
  // The second also takes those that have had no turn.
  void take_back_claims() { take_back_all(phase::claiming); }
  void take_back_unbegun();
  // The next leader is to learn that they go on.
  void renew();

  // -- the log --

  std::vector<attempt_change> changes() const;
  void on_logged(const attempt_change& change, bool is_refused);
  // The oldest ones, which fit into a command.
  std::vector<task_report> next_reports() const;
  // For the `sent` oldest reports.
  void on_receipt(size_t sent, const task_receipt& receipt);

 private:
  enum class phase : uint8_t { offered, claiming, running, ended };
  struct open_attempt {
    attempt_ptr attempt;
    phase state = phase::offered;
    bool is_stopping = false;
  };

  // Null unless it is open, and has not ended.
  open_attempt* find_live(const attempt_ptr& a);
  void add(const attempt_ptr& a, phase state);
  void withdraw(uint64_t task);
  void take_back(open_attempt& open);
  void take_back_all(phase state);
  void note(const task_attempt& a, attempt_change::kind what);

  const std::function<void(attempt_order)> to_runner_;
  std::map<uint64_t, open_attempt> open_;
  std::map<type_hash, size_t> counts_;
  std::map<uint64_t, attempt_change> changes_;  // the newest of each task
  std::deque<task_report> reports_;
  std::deque<std::weak_ptr<const task_attempt>> timed_out_;
};

}  // namespace troupe::entity_detail
