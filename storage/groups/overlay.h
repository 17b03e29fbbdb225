// Changes to one file that are not in the file yet, coalesced: a byte that was written twice is
// held once, and consecutive writes are one extent. Not thread safe.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include <absl/status/status.h>

#include "storage/env/env.h"

namespace troupe::storage {

class overlay {
 public:
  void write(uint64_t offset, std::string_view bytes);
  void truncate(uint64_t size);
  // Adds changes that were made after these.
  void absorb(overlay later);
  // Those that matter to the bytes from `begin` to `end`.
  overlay slice(uint64_t begin, uint64_t end) const;

  bool empty() const { return extents_.empty() && !cut_; }
  uint64_t bytes() const { return bytes_; }
  // The size of a file of `size` bytes after the changes.
  uint64_t size_over(uint64_t size) const;
  // Whether the file's own bytes from `begin` to `end` do not matter. May err towards false.
  bool hides(uint64_t begin, uint64_t end) const;
  // Changes `bytes`, which the file has at `offset`.
  void paint(uint64_t offset, std::string& bytes) const;
  // Changes the file, without a sync. May be repeated after an error or a crash. A bad block does
  // not stop it, since one group's file must not stop the checkpoints of all.
  absl::Status write_to(file& to) const;

 private:
  using extents = std::map<uint64_t, std::string>;

  extents::const_iterator first_ending_after(uint64_t offset) const;

  extents extents_;              // by offset; they do not overlap
  std::optional<uint64_t> cut_;  // the lowest truncation
  uint64_t end_ = 0;             // the file's size after a truncation, otherwise its least size
  uint64_t bytes_ = 0;
};

}  // namespace troupe::storage
