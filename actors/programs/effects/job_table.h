// The messages of a machine's jobs: its tasks, and the calls that it has set aside. No time makes a
// job due; the machine knows when to run it. Replicated state.
#pragma once

#include <string>
#include <utility>

#include "../../cow_map.h"
#include "../description/value_size.h"

namespace troupe {

class job_table {
 public:
  // Logs, snapshots and digests have a job in the form of a timer that is due at this time.
  static constexpr uint64_t stored_due = UINT64_MAX;

  void add(uint64_t id, std::string entry);
  // Removes the job, which must exist, and returns its entry.
  std::string take(uint64_t id);

  const cow_map<uint64_t, std::string>& all() const { return entries_; }
  size_t bytes() const { return bytes_; }
  void count_by(const entry_cost& cost);
  uint64_t saved_bytes() const { return saved_bytes_; }

 private:
  cow_map<uint64_t, std::string> entries_;
  // The rest is derived from that.
  size_t bytes_ = 0;
  entry_cost cost_;
  uint64_t saved_bytes_ = 0;
};

}  // namespace troupe
