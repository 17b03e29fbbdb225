// The runs of one workflow by their phase and start, for list_runs. Each replica derives it from
// the states, so it is in no log or snapshot.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "actors/entities/program/run_listing.h"
#include "actors/entities/store/record_store.h"
#include "actors/types/schema.h"

namespace troupe::entity_detail {

class entity_table;

// Reads the fields of the journal by their names, so it needs no code of the program.
run_summary summarize_run(std::string_view key, const codec::schema& layout,
                          std::string_view state);

class run_index {
 public:
  explicit run_index(record_store& records) : positions_(records.make_map()) {}

  void add(const run_summary& run);
  void remove(const run_summary& run);
  size_t bytes() const { return bytes_; }

  // `table` has the runs. Precondition: check_listing accepts `what`.
  run_page list(const entity_table& table, const list_runs& what) const;

 private:
  // Each key is a phase and a position.
  std::unique_ptr<record_map> positions_;
  size_t bytes_ = 0;
};

}  // namespace troupe::entity_detail
