// The pending tasks of a shard, by their ids in the agenda, which has their messages. Replicated
// state.
#pragma once

#include <map>
#include <set>
#include <utility>

#include "actors/cow_map.h"
#include "actors/entities/program/outcome.h"

namespace troupe::entity_detail {

class task_table {
 public:
  // From so many failed attempts on, a task shows in the shard's health.
  static constexpr uint64_t failing_from = 5;

  struct task {
    entity_id owner;
    uint64_t id = 0;  // that the owner has got
    type_hash type = 0;
    task_progress progress;
    friend auto inspect(auto& f, task& t) { return f(t.owner, t.id, t.type, t.progress); }
  };
  using queue =
      std::set<std::pair<uint64_t, uint64_t>>;  // when each task is due, and its agenda id
  // The agenda id of each task, by its owner and task::id.
  using owner_index = std::map<std::pair<entity_id, uint64_t>, uint64_t>;

  void add(uint64_t agenda_id, task t);
  task take(uint64_t agenda_id);

  const cow_map<uint64_t, task>& all() const { return tasks_; }
  const std::map<type_hash, queue>& by_type() const { return by_type_; }
  const owner_index& by_owner() const { return by_owner_; }
  // As in task::id.
  std::set<uint64_t> ids_of(const entity_id& owner) const;
  size_t failing() const { return failing_; }
  size_t parked() const { return parked_; }
  size_t cancelled() const { return cancelled_; }
  size_t bytes() const { return bytes_; }
  // When the next backoff ends; 0 if none is running.
  log_time next_due_after(log_time now) const;

  // Call it after `inspect` has loaded the table.
  void index_all();
  friend auto inspect(auto& f, task_table& t) { return f(t.tasks_); }

 private:
  void index(uint64_t agenda_id, const task& t);
  void count(const task& t, int sign);

  cow_map<uint64_t, task> tasks_;
  // The rest is derived.
  std::map<type_hash, queue> by_type_;  // no queue is empty
  owner_index by_owner_;
  size_t failing_ = 0, parked_ = 0, cancelled_ = 0, bytes_ = 0;
};

}  // namespace troupe::entity_detail
