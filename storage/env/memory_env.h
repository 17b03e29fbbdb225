// A file system in memory that can lose its power: for tests and the seeded simulation.
//
// For each file and each directory entry, it keeps the durable version apart from the written one.
// crash(seed) decides from the seed what survives: every unsynced write piece by piece (512 bytes,
// on sector boundaries), every unsynced truncation, creation, removal and rename by itself. A real
// disk is less harsh, so what survives here survives there. A directory may be renamed only when
// the names in it are durable (checked), and a later change in it makes its own new name durable,
// as journals do.
//
// Deterministic: the same calls and the same seed give the same bytes. No clock, no other
// randomness. One thread at a time. Must outlive the files and locks that it returned.
#pragma once

#include <functional>
#include <limits>
#include <map>

#include "storage/env/bad_sectors.h"
#include "storage/env/env.h"

namespace troupe::storage {

class memory_env final : public env {
 public:
  memory_env();
  // Copies the disk at this moment, both what is written and what is durable. The copy has no open
  // files, no locks and no faults but its bad sectors.
  memory_env(const memory_env& from);
  ~memory_env() override;

  // Mapped files are kept apart from the others, and have no faults. A crash may erase any sector.
  absl::StatusOr<std::shared_ptr<void>> map(const std::string& path, size_t size) override;

  // -- power -------------------------------------------------------------------------------------

  // The power fails and comes back. The seed decides what survives of unsynced changes. Open files
  // and locks become invalid; faults and a planned power cut are forgotten.
  void crash(uint64_t seed);
  // From now on, the unsynced changes of a file survive a crash only in the order in which they
  // were made, as on a file system where a file never grows before its data is there.
  void keep_files_in_order() { files_in_order_ = true; }
  // Plans a power cut at the n-th writing call from now (1 is the next). That call makes nothing
  // durable, but a write may survive in part. It and all later calls fail with kAborted until
  // crash().
  void power_off_at(uint64_t call);
  bool power_is_off() const { return power_off_; }
  // The number of writing calls so far: all but read, size, list, and opening an existing file.
  uint64_t calls() const { return calls_; }

  // -- faults ------------------------------------------------------------------------------------

  // Called before each writing call, with the name of the function in env.h and the path. If it
  // returns an error, the call fails with that and does nothing. But a failed `sync` loses unsynced
  // writes, as Linux does: they can be read until the next crash, and no later sync covers them.
  using fault = std::function<absl::Status(std::string_view call, const std::string& path)>;
  void set_fault(fault f) { fault_ = std::move(f); }
  // From now on a sector that a sync has lost also loses all later writes, until uncache() drops it
  // or it is cut off. ext4 of Linux 6.12 does that with new blocks. By default uncache() drops
  // nothing, since it is only a hint.
  void keep_lost_sectors_unwritten() { lost_stays_unwritten_ = true; }
  // As set_fault, for calls that only read: read, size, list, and opening an existing file.
  void set_read_fault(fault f) { read_fault_ = std::move(f); }
  // The sector with this byte cannot be read (kUnknown, as EIO is) until all of it is written again
  // or cut off; a change of a part of it fails. It stays so in a crash and in a copy. False when
  // the file has no such byte.
  bool spoil_sector(const std::string& path, uint64_t offset,
                    sector_fault kind = sector_fault::lasting);
  // From now on file::read() fails in all of a folio that has a bad sector, as in Linux. Only
  // file::read_uncached() is exact. An unaligned write then fails at any bad sector that it covers.
  // It stays so in a crash and in a copy.
  void set_folio_size(uint64_t bytes) { folio_size_ = bytes; }
  // The bad sectors of the chosen files can be read again, with their old content.
  void mend_sectors(const std::function<bool(const std::string& path)>& is_chosen);
  bool has_bad_sectors() const;
  // The number of calls that have failed because they had to read a bad sector.
  uint64_t bad_reads() const { return bad_reads_.failures(); }
  // Limits the size of the disk. A write beyond it writes what fits and fails with
  // kResourceExhausted.
  void set_capacity(uint64_t bytes) { capacity_ = bytes; }
  // Bytes written or allocated in all files.
  uint64_t used() const;

  // -- env ---------------------------------------------------------------------------------------

  absl::StatusOr<std::unique_ptr<file>> open(const std::string& path, open_mode mode) override;
  absl::Status remove(const std::string& path) override;
  absl::Status rename(const std::string& from, const std::string& to) override;
  absl::Status exchange(const std::string& a, const std::string& b) override;
  absl::Status link(const std::string& from, const std::string& to) override;
  absl::Status create_dirs(const std::string& path) override;
  absl::StatusOr<std::vector<std::string>> list(const std::string& dir) override;
  absl::StatusOr<std::vector<std::string>> list_dirs(const std::string& dir) override;
  absl::Status sync_dir(const std::string& dir) override;
  absl::Status sync_together(const std::string& dir,
                             absl::FunctionRef<absl::Status()> write) override;
  absl::StatusOr<std::unique_ptr<dir_lock>> lock_dir(const std::string& dir) override;
  uint64_t free_space(const std::string&) override { return left(); }

 private:
  friend class memory_file;
  friend class memory_lock;
  struct inode;
  using names = std::map<std::string, std::shared_ptr<inode>>;

  // A change of directory entries: the name `gone` (if any) disappears and `name` (if any) refers
  // to `node`.
  struct entry_change {
    std::string dir;
    std::string gone;
    std::string name;
    std::shared_ptr<inode> node;  // null: the directory `gone` is renamed, with everything below it
    bool exchanges = false;       // the directory `name` gets the name `gone` in turn
    bool moves_dir() const { return !node && !name.empty(); }
  };

  // Counts a writing call; returns an error if it must not be carried out. The planned power cut
  // may fall on it, so the caller makes nothing durable without power(), and returns that.
  absl::Status enter(std::string_view call, const std::string& path);
  // The same for a call that only reads, which is not counted.
  absl::Status look(std::string_view call, const std::string& path) const;
  // kAborted while it is off.
  absl::Status power() const;
  absl::StatusOr<std::vector<std::string>> entries(const std::string& dir, bool dirs) const;
  absl::Status require_dir(const std::string& path) const;
  bool is_dir(const std::string& path) const;
  uint64_t left() const;
  absl::Status move(const char* call, const std::string& from, const std::string& to);
  static void apply(const entry_change& change, names& to);
  void change_entry(entry_change change);

  names live_;  // files and directories
  names durable_;
  std::map<std::string, std::shared_ptr<std::string>> mapped_;
  std::vector<entry_change> unsynced_;
  fault fault_;
  fault read_fault_;
  uint64_t capacity_ = std::numeric_limits<uint64_t>::max();
  uint64_t calls_ = 0;
  bad_sector_reads bad_reads_;
  uint64_t folio_size_ = memory_sector_size;
  uint64_t power_off_call_ = 0;  // 0: none is planned
  bool power_off_ = false;
  bool files_in_order_ = false;
  bool lost_stays_unwritten_ = false;
  uint64_t generation_ = 0;  // counts crashes: files opened before the last one are invalid
};

}  // namespace troupe::storage
