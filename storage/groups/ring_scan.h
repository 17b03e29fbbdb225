// Decides from one read of the journal's ring which blocks count, and what must be written again.
// It does no I/O, so no repair can change what a later step sees.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <absl/functional/function_ref.h>
#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include "storage/groups/ring_file.h"

namespace troupe::storage {

struct ring_repair {
  uint64_t position = 0;
  std::string bytes;  // whole pages
};

struct scanned_ring {
  uint64_t head = 0;  // the position of the next block
  // Once these are durable, each needed block has two copies, and no torn block has a header. A
  // crash may leave any part of them.
  std::vector<ring_repair> repairs;
};

using block_visitor = absl::FunctionRef<absl::Status(uint64_t sequence, std::string_view payload)>;

// Gives the needed blocks to `visit`, in order. Errors name `path`, and are those of
// block_ring::recover.
absl::StatusOr<scanned_ring> scan_ring(const std::string& path, const ring_content& ring,
                                       block_visitor visit);

}  // namespace troupe::storage
