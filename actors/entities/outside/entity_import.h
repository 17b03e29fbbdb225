// Turns the lines of an export (entity_report.h) into outcomes. An entity or row that exists stays
// as it is, so an import can be repeated.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "actors/entities/leader/outcome_maker.h"
#include "actors/entities/program/shard_requests.h"

namespace troupe::entity_detail {

class parsed_line;

// Finds the first line that cannot be imported.
import_result check_import(const shard_store& store, const std::vector<std::string>& lines);

// The imports of one evaluation.
class entity_import {
 public:
  explicit entity_import(outcome_maker& maker) : maker_(maker) {}
  import_result add(const std::vector<std::string>& lines);

 private:
  absl::Status add_entity(parsed_line& parsed, import_result& counts);
  absl::Status add_row(parsed_line& line, import_result& counts);

  outcome_maker& maker_;
  std::set<entity_id> added_;
};

}  // namespace troupe::entity_detail
