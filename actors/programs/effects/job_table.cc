#include "actors/programs/effects/job_table.h"

#include "actors/programs/effects/timer_format.h"
#include "proto/check.h"

namespace troupe {

void job_table::add(uint64_t id, std::string entry) {
  TROUPE_CHECK(!all().contains(id), "each job has an id of its own");
  bytes_ += cost_(entry);
  saved_bytes_ += saved_size_of_timer(id, stored_due, entry);
  entries_[id] = std::move(entry);
}

std::string job_table::take(uint64_t id) {
  TROUPE_CHECK(all().contains(id), "each task and each call that is set aside has its message");
  auto entry = all().at(id);
  entries_.erase(id);
  bytes_ -= cost_(entry);
  saved_bytes_ -= saved_size_of_timer(id, stored_due, entry);
  return entry;
}

void job_table::count_by(const entry_cost& cost) {
  cost_ = cost;
  bytes_ = 0;
  for (const auto& [id, entry] : all()) bytes_ += cost_(entry);
}

}  // namespace troupe
