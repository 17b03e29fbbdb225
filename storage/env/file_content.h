// The result of one read on a disk that may have bad blocks: the bytes that were read, and the
// exact ranges that could not be. No byte stands for an unreadable one, so a caller cannot mistake
// such a range for zeros, a torn write or free space.
//
// A second read may give another result, so a decision must come from one `file_content`.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <absl/status/statusor.h>

#include "storage/env/env.h"

namespace troupe::storage {

struct byte_range {
  uint64_t begin = 0;
  uint64_t end = 0;

  bool operator==(const byte_range&) const = default;
};

// Consecutive readable bytes, and their offset in the file.
struct file_piece {
  uint64_t offset = 0;
  std::string_view bytes;
};

// All offsets are those of the file.
class file_content {
 public:
  file_content() = default;
  // The content of a whole file that is all readable.
  explicit file_content(std::string bytes) : bytes_(std::move(bytes)) {}

  // Reads up to `length` bytes; fewer only where the file ends. After an input/output error
  // (kUnknown) it looks for the bad blocks past the system's cache. `buffer` only lends its memory.
  //
  // Returns that error if the disk seems to fail as a whole: when neither the first nor the last
  // byte of the file can be read, or when more than 1 MiB of the range is unreadable.
  static absl::StatusOr<file_content> read(file& from, uint64_t offset, uint64_t length,
                                           std::string buffer = {});
  static absl::StatusOr<file_content> read_all(file& from, std::string buffer = {});
  static absl::StatusOr<file_content> read_all(env& files, const std::string& path);

  uint64_t end() const { return begin_ + bytes_.size(); }
  // In order, and not adjacent.
  const std::vector<byte_range>& unreadable() const { return unreadable_; }
  bool is_readable(uint64_t offset, uint64_t length) const;
  // The bytes from `offset` up to the next unreadable one, or to the end.
  std::string_view from(uint64_t offset) const;
  // All readable bytes from `offset` on.
  std::vector<file_piece> pieces_from(uint64_t offset) const;
  // The bytes before the first unreadable one, without a copy.
  std::string take_prefix() &&;

 private:
  absl::Status read_past_cache(file& from);
  absl::Status read_block(file& from, const byte_range& block);
  std::vector<byte_range>::const_iterator first_ending_after(uint64_t offset) const;

  uint64_t begin_ = 0;
  std::string bytes_;  // no function returns those in `unreadable_`
  std::vector<byte_range> unreadable_;
};

// The error when each copy of `what` is unreadable or corrupt. It is not final (errors.h), since
// the next start may be able to read one.
absl::Status no_readable_copy(const std::string& path, const std::string& what);

}  // namespace troupe::storage
