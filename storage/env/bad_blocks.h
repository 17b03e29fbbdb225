// Tells a bad block from an error that passes and from a disk that fails as a whole, and writes
// over bad blocks. Where the file system has checksums, a flipped bit makes a bad block too.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include "storage/env/env.h"

namespace troupe::storage {

// Reads within one block, past the system's cache. Returns nothing if the block is bad: repeated
// reads fail with an input/output error (kUnknown), while the disk gives the first or the last byte
// of the file.
absl::StatusOr<std::optional<std::string>> read_unless_bad(file& from, uint64_t offset,
                                                           uint64_t length);

// To change a part of a block, the kernel reads the rest. So file::write and file::truncate fail in
// a bad block. These two give up that rest instead, and leave zeros in its place.
//
// The bytes before `keep` are never given up: the write then fails.
absl::Status write_over_bad_blocks(file& to, uint64_t offset, std::string_view bytes,
                                   uint64_t keep = 0);
absl::Status truncate_in_bad_block(file& which, uint64_t size);

}  // namespace troupe::storage
