// Frees the rows of erased sets (replica/row_tables.h), in small steps.
#pragma once

#include <string>

#include "actors/entities/leader/outcome_maker.h"

namespace troupe::entity_detail {

bool has_erased_rows(const shard_store& store);

class row_purge {
 public:
  log_time next_step() const { return next_step_; }
  // Call it at most once in an evaluation. Before next_step() it only keeps up with new rows.
  void add_step(outcome_maker& maker);
  // The next step also frees as much as this evaluation has put, so that the purge keeps up.
  void on_evaluated(const shard_draft& draft);

 private:
  std::string reached_;  // the record of an erased set
  size_t extra_bytes_ = 0;
  log_time next_step_;
};

}  // namespace troupe::entity_detail
