// A shard's commands and queries about its tasks. Each function returns the result.
#pragma once

#include <set>
#include <string>

#include "actors/entities/leader/outcome_maker.h"
#include "actors/entities/program/shard_requests.h"

namespace troupe::entity_detail {

std::string due_tasks(const shard_store& store, const wanted_tasks& asked);
std::string list_tasks(const shard_store& store);

// The commands of one evaluation.
class task_evaluation {
 public:
  explicit task_evaluation(outcome_maker& maker) : maker_(maker) {}

  std::string take_reports(const task_reports& reports);
  std::string end_backoffs();
  std::string fail(std::string_view task_id);

 private:
  bool is_pending(uint64_t agenda_id) const {
    return tasks_.all().contains(agenda_id) && !finished_.contains(agenda_id);
  }
  caf::error take_report(const task_report& report, const translator& to_own);
  caf::error finish(uint64_t agenda_id, const std::optional<std::string>& response);
  std::optional<std::string> failure_of(uint64_t agenda_id, std::string_view error) const;

  outcome_maker& maker_;
  const shard_store& store_ = maker_.draft().store();
  const task_table& tasks_ = store_.content().tasks;
  std::set<uint64_t> finished_;
};

}  // namespace troupe::entity_detail
