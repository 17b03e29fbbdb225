#include "storage/env/bad_blocks.h"

#include "proto/trace.h"
#include "storage/env/files.h"
#include "storage/try.h"

namespace troupe::storage {
namespace {

bool is_disk_alive(file& from) {
  const auto size = from.size().value_or(0);
  return size > 0 && (from.read_uncached(0, 1).ok() || from.read_uncached(size - 1, 1).ok());
}

// Overwrites the block with this byte if it is bad, and returns whether it did.
absl::StatusOr<bool> clear_if_bad(file& which, uint64_t offset, uint64_t keep) {
  const uint64_t length = which.block_size(), block = offset - (offset % length);
  if (block < keep) return false;
  TROUPE_TRY_LET(const auto bytes, read_unless_bad(which, block, length));
  if (bytes) return false;
  TROUPE_EVENT(warn) << which.path() << " at offset " << block << ": overwriting a bad block";
  TROUPE_TRY_LET(const auto size, which.size());
  TROUPE_TRY(which.write(block, std::string(length, '\0')));
  if (size < block + length) TROUPE_TRY(which.truncate(size));
  return true;
}

}  // namespace

absl::StatusOr<std::optional<std::string>> read_unless_bad(file& from, uint64_t offset,
                                                           uint64_t length) {
  const auto read = [&] { return from.read_uncached(offset, length); };
  auto bytes = retry_read(read, max_read_attempts - 1);
  // The last attempt follows this check, since an outage may end at any time.
  if (!absl::IsUnknown(bytes.status()) || !is_disk_alive(from)) return bytes;
  bytes = read();
  if (absl::IsUnknown(bytes.status())) return std::nullopt;
  return bytes;
}

absl::Status write_over_bad_blocks(file& to, uint64_t offset, std::string_view bytes,
                                   uint64_t keep) {
  auto status = to.write(offset, bytes);
  if (!absl::IsUnknown(status) || bytes.empty()) return status;
  // On XFS, a write that is not aligned also reads the blocks between its ends.
  bool has_cleared = false;
  const uint64_t block = to.block_size();
  for (uint64_t at = offset - (offset % block); at < offset + bytes.size(); at += block) {
    TROUPE_TRY_LET(const bool was_bad, clear_if_bad(to, at, keep));
    has_cleared = has_cleared || was_bad;
  }
  return has_cleared ? to.write(offset, bytes) : status;
}

absl::Status truncate_in_bad_block(file& which, uint64_t size) {
  auto status = which.truncate(size);
  if (!absl::IsUnknown(status)) return status;
  TROUPE_TRY_LET(const bool was_bad, clear_if_bad(which, size, 0));
  return was_bad ? which.truncate(size) : status;
}

}  // namespace troupe::storage
