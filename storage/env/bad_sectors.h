// The unreadable sectors of memory_env, and which reads and writes they make fail.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "storage/env/memory_sector.h"

namespace troupe::storage {

// A flaky sector is unreadable for some reads in a row, then readable for some, and so on.
enum class sector_fault { lasting, flaky };

// Decides for a whole disk whether a read of a bad sector fails.
class bad_sector_reads {
 public:
  bool fails(sector_fault kind);
  uint64_t failures() const { return failures_; }

 private:
  uint64_t failures_ = 0;
  uint64_t flaky_reads_ = 0;  // failed or not
};

// Those of one file. The functions that take `reads` return the offset at which the call fails.
class bad_sectors {
 public:
  bool empty() const { return faults_.empty(); }
  void add(uint64_t offset, sector_fault kind) { faults_[sector_of(offset)] = kind; }
  void erase_from(uint64_t offset) { faults_.erase(faults_.lower_bound(offset), faults_.end()); }
  // The bytes from `begin` to `end` were written, in a file that now has `size` bytes.
  void overwrite(uint64_t begin, uint64_t end, uint64_t size);

  // Reads each `unit` that has any of the bytes from `begin` to `end`.
  std::optional<uint64_t> read(uint64_t begin, uint64_t end, uint64_t unit,
                               bad_sector_reads& reads) const;
  // A change that begins or ends within a sector needs the sector's other bytes. Then all of the
  // sector is written.
  std::optional<uint64_t> change_at(uint64_t edge, bad_sector_reads& reads);
  // With large folios, XFS also reads all that an unaligned write covers.
  std::optional<uint64_t> read_before_write(uint64_t begin, uint64_t end, uint64_t folio_size,
                                            bad_sector_reads& reads);

 private:
  std::map<uint64_t, sector_fault> faults_;  // by offset
};

}  // namespace troupe::storage
