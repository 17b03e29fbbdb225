// The files of purged segments, which the log writes again as new ones. Overwriting a file is twice
// as fast as filling new space, and removing one stalls the log for tens of milliseconds.
//
// Spares only take space that nobody needs. A start removes them.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include <absl/status/status.h>

#include "storage/env/env.h"

namespace troupe::storage {

class spare_segments {
 public:
  // With the default policy, one snapshot purges about five segments.
  static constexpr size_t max_spares = 8;
  // Spares are kept while the disk has room for so many further segments.
  static constexpr uint64_t min_free_segments = 64;

  spare_segments(env& files, std::string dir, uint64_t segment_size)
      : files_(files), dir_(std::move(dir)), segment_size_(segment_size) {}

  // Takes a purged segment out of the log: keeps it, or removes it. Not durable.
  absl::Status add(const std::string& path);
  bool empty() const { return paths_.empty(); }
  // The path of one, which the caller now owns. Precondition: !empty().
  std::string take();
  absl::Status remove_if_space_is_short();
  // Also those of an earlier process.
  absl::Status remove_all();

 private:
  bool is_space_short() const;

  env& files_;
  const std::string dir_;
  const uint64_t segment_size_;
  std::vector<std::string> paths_;
};

}  // namespace troupe::storage
