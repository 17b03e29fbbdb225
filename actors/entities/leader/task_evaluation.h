// Ends the attempts and the tasks of a shard, for one evaluation. Each command returns its result.
#pragma once

#include <string>

#include "actors/entities/leader/outcome_maker.h"
#include "actors/entities/program/shard_requests.h"

namespace troupe::entity_detail {

class task_evaluation {
 public:
  explicit task_evaluation(outcome_maker& maker) : maker_(maker) {}

  std::string take_reports(const task_reports& reports);
  // These three are an operator's.
  std::string end_backoffs();
  std::string fail(std::string_view task_id);
  std::string fail(uint64_t agenda_id);
  // Gives some cancelled tasks their responses. Returns false if one must wait for the members.
  bool respond_to_cancelled();

 private:
  caf::error take_report(const task_report& report, const translator& to_own);
  void forget_doubts(uint64_t agenda_id);
  bool may_have_run(uint64_t agenda_id) const;
  caf::error finish(uint64_t agenda_id, const std::optional<std::string>& response);
  std::optional<std::string> failure_of(uint64_t agenda_id, std::string_view error) const;

  outcome_maker& maker_;
  const task_draft& draft_ = maker_.draft().tasks();
  const shard_store& store_ = maker_.draft().store();
  const task_table& tasks_ = store_.content().tasks;
};

}  // namespace troupe::entity_detail
