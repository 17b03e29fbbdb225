// What the benchmark prints: a row for each number of clients.
#pragma once

#include <functional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "tools/bench/load.h"

namespace troupe::bench {

struct subject {
  std::string command = "put";  // what the clients do
  std::function<absl::StatusOr<measured>(const work&)> run;
};

uint64_t value_bytes();
// Whether --rate is set.
bool is_open_loop();
// An error when the flags make no sense for any subject.
absl::Status check_table_flags();
// Measures the rows that the flags name.
absl::Status print_table(const subject& s);

// The directory for the logs, from the flags. A new one is removed at the end.
class scratch_dir {
 public:
  explicit scratch_dir(bool wanted);
  ~scratch_dir();
  scratch_dir(const scratch_dir&) = delete;
  const std::string& path() const { return path_; }

 private:
  std::string path_;
  bool remove_ = false;
};

}  // namespace troupe::bench
