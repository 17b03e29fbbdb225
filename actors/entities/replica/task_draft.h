// The tasks of a shard as they will be after the steps that are made but not applied yet: a part of
// the shard_draft.
#pragma once

#include <map>
#include <optional>

#include "actors/entities/replica/attempt_table.h"
#include "actors/entities/replica/task_table.h"

namespace troupe::entity_detail {

class task_draft {
 public:
  // Both must outlive the draft, and not change meanwhile.
  task_draft(const task_table& tasks, const attempt_table& attempts)
      : tasks_(tasks), attempts_(attempts) {}

  // Null if it has had its response.
  const task_progress* progress_of(uint64_t agenda_id) const;
  // Whether it has had no response, and is not cancelled.
  bool is_pending(uint64_t agenda_id) const;
  bool is_stopping(uint64_t agenda_id) const {
    return is_pending(agenda_id) && progress_of(agenda_id)->is_stopping();
  }
  attempt_record record_of(uint64_t agenda_id) const;
  // The agenda ids of this owner's pending tasks, by their task_table::task::id in that range.
  std::map<uint64_t, uint64_t> pending_of(const entity_id& owner, uint64_t first,
                                          uint64_t last) const;

  void add(const entity_id& owner, uint64_t agenda_id);
  void apply(const task_step& step) { progress_[step.agenda_id] = step.next; }
  void apply(const attempt_step& step) { records_[step.agenda_id] = step.record; }

 private:
  const task_table& tasks_;
  const attempt_table& attempts_;
  task_table::owner_index added_;
  std::map<uint64_t, std::optional<task_progress>> progress_;
  std::map<uint64_t, attempt_record> records_;
};

}  // namespace troupe::entity_detail
