// Which tasks of a shard have an attempt under way, or have lost one. Replicated state, from
// cluster version 6 on. A task that only waits, also after a failed attempt, has no record.
#pragma once

#include <map>

#include "actors/entities/program/outcome.h"

namespace troupe::entity_detail {

class attempt_table {
 public:
  // An empty record if it has none.
  attempt_record of(uint64_t agenda_id) const {
    const auto found = records_.find(agenda_id);
    return found != records_.end() ? found->second : attempt_record();
  }
  void set(uint64_t agenda_id, const attempt_record& record) {
    if (record.is_empty())
      records_.erase(agenda_id);
    else
      records_[agenda_id] = record;
  }
  const std::map<uint64_t, attempt_record>& all() const { return records_; }

  // An older task may have had attempts that are not in the log: before version 6, or in the
  // cluster whose backup this one has restored.
  bool knows_all_attempts(uint64_t agenda_id) const {
    return first_known_ != 0 && agenda_id >= first_known_;
  }
  void on_new_task(uint64_t agenda_id) {
    if (first_known_ == 0) first_known_ = agenda_id;
  }

  bool empty() const { return first_known_ == 0 && records_.empty(); }
  friend auto inspect(auto& f, attempt_table& t) { return f(t.first_known_, t.records_); }

 private:
  uint64_t first_known_ = 0;
  std::map<uint64_t, attempt_record> records_;
};

}  // namespace troupe::entity_detail
