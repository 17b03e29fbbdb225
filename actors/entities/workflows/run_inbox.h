// The messages of a run that no step has taken. Each type is a queue of its own.
#pragma once

#include <optional>
#include <vector>

#include "actors/entities/workflows/run_store.h"

namespace troupe::entity_detail {

class run_inbox {
 public:
  // `store` must outlive it.
  explicit run_inbox(run_store& store) : store_(store) {}

  // What a message of this size counts, so that a bound on bytes is also one on their number.
  static size_t cost_of(size_t bytes) {
    constexpr size_t overhead = 256;
    return bytes + overhead;
  }
  size_t cost_of_all(type_hash type) const;
  // The event of the oldest one.
  std::optional<uint64_t> first_arrival(type_hash type) const;
  std::vector<journal_message> first_of_all(size_t limit) const;

  void add(journal_message message);
  // There must be one.
  journal_value take_first(type_hash type);
  // Their rows stay until the run is erased.
  void forget_all();

 private:
  std::optional<journal_message> first_in_rows(type_hash type) const;

  run_store& store_;
  journal& head_ = store_.head();
};

}  // namespace troupe::entity_detail
