// A redo journal for the files of many groups. Writes and truncations become records in one total
// order, and stay in memory, where reads find them, until a checkpoint. After a crash the files
// hold a prefix of that order, which includes all that was committed.
//
// - Real files get only what is committed, and large appends. Those bypass the journal after a
//   commit, and are synced at once. So the prefix may end with a torn append, as in a plain file.
// - A record is accepted only if the ring has space for it, so a commit never waits for a
//   checkpoint. A writer that finds no space commits, or makes the checkpoint, by itself.
// - When a file loses its name, a record voids its earlier records. The caller commits before it
//   gives a name to a file, so no record is replayed onto a later file of the same name.
//
// Thread safe; one thread at a time for each file. Names are relative to the root.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>

#include <absl/functional/function_ref.h>
#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include "storage/env/env.h"
#include "storage/groups/block_ring.h"
#include "storage/groups/pending_files.h"

namespace troupe::storage {

class journal {
 public:
  // A checkpoint of so many files syncs their whole file system. That takes a tenth of the time of
  // a sync for each, but also waits for what other programs have written.
  static constexpr size_t many_files = 256;

  // Loads the records of `ring` as pending changes of the files in `root`. Needs no space. Errors
  // as of block_ring::recover. `files` must outlive the result.
  static absl::StatusOr<std::unique_ptr<journal>> open(env& files, ring_file ring,
                                                       const std::string& root,
                                                       byte_count large_append);

  // -- files -------------------------------------------------------------------------------------

  // kNotFound when there is no such file. Each success needs a detach().
  absl::StatusOr<pending_ptr> attach(const std::string& name);
  void detach(const pending_ptr& which);
  // kResourceExhausted when neither the journal nor the disk has space.
  absl::Status write(const pending_ptr& to, uint64_t offset, std::string_view bytes);
  absl::Status truncate(const pending_ptr& which, uint64_t size);
  enum class cache_use { allow, bypass };
  absl::StatusOr<std::string> read(const pending_ptr& from, uint64_t offset, uint64_t length,
                                   cache_use cache = cache_use::allow);
  // The unit in which the disk is taken to fail.
  uint64_t page() const { return shape_.page; }

  // -- names -------------------------------------------------------------------------------------

  // Commits, and makes the real file complete and durable.
  absl::Status settle(const pending_ptr& which);
  // Commits, calls `unlink`, which durably takes the file's name away, and voids its records.
  absl::Status retire(const pending_ptr& which, absl::FunctionRef<absl::Status()> unlink);
  // Discards the changes of a file, or of all in a directory. Durable when it returns.
  absl::Status forget(const std::string& name);

  // -- durability --------------------------------------------------------------------------------

  // Counts the records so far.
  uint64_t position() const;
  // Makes the records up to a position durable; by default all.
  absl::Status commit(uint64_t upto = UINT64_MAX);
  absl::Status probe();
  bool wants_checkpoint() const;
  // OK on a full disk, too.
  absl::Status checkpoint();
  // As group_storage::wipe_journal.
  absl::StatusOr<bool> wipe();
  // Makes an error final: all later writes and commits return the first one.
  absl::Status outcome_of(absl::Status status);

  // -- space -------------------------------------------------------------------------------------

  struct space {
    uint64_t commits = 0;
    uint64_t pending = 0;  // bytes that the real files lack
    uint64_t free = 0;     // on the disk, beyond what those need
    uint64_t reserve = 0;  // bytes that the journal can take without a checkpoint
    bool full = false;
    bool empty = false;  // there is nothing to replay
  };
  // Makes no system call.
  space measure() const;
  // Asks the file system for its free space, as each commit does.
  void look_at_disk();

 private:
  using lock = std::lock_guard<std::mutex>;

  journal(env& files, std::string root, block_ring ring, pending_files pending, bool has_records,
          byte_count large_append);

  std::string path_of(const pending_file& f) const { return root_ + "/" + f.name; }
  absl::Status find_real_files();
  absl::StatusOr<bool> append_directly(pending_file& to, std::string_view bytes);
  absl::Status discard_cache(pending_file& of);
  absl::Status add_write(const pending_ptr& to, uint64_t offset, std::string_view bytes);
  absl::Status add(const pending_ptr& to, const journal_record& change);
  absl::Status make_space(uint64_t bytes);
  absl::Status make_space_for_void(std::string_view name);
  absl::Status write_back(pending_file& to, const overlay& changes);
  // With pending_file::on_disk. The second syncs the file after `change`.
  absl::StatusOr<std::unique_ptr<file>> open_real_file(pending_file& of);
  absl::Status change_real_file(pending_file& of, absl::FunctionRef<absl::Status(file&)> change);
  // With checkpointing_.
  absl::Status run_checkpoint();
  absl::Status write_frozen(const std::vector<pending_ptr>& frozen);
  void write_together(const std::vector<pending_ptr>& frozen);
  // With committing_; releases `state`, which holds mutex_, while it waits for the disk.
  absl::Status write_block(std::unique_lock<std::mutex>& state, uint64_t oldest);
  // With mutex_.
  void push(const journal_record& record);
  bool ring_takes(uint64_t bytes) const;
  uint64_t margin() const;
  uint64_t disk_needed() const;

  env& files_;
  const std::string root_;
  const journal_header shape_;
  const byte_count large_append_;
  std::atomic<uint64_t> disk_free_ = 0;
  std::atomic<bool> looked_ = false;  // at the disk, since a checkpoint found it full

  // Locked in this order, with pending_file::on_disk after the first.
  std::mutex checkpointing_;  // guards wiping_before_
  std::mutex committing_;     // guards the next two members
  mutable std::mutex mutex_;  // guards the rest; never held while waiting for the disk

  std::optional<uint64_t> wiping_before_;  // a position in the ring, while a wipe is under way

  block_ring ring_;
  std::string writing_;  // the records of the block that is being written

  pending_files pending_;
  std::string records_;  // those of the next block
  uint64_t position_ = 0;
  uint64_t committed_ = 0;  // a position
  // The position of the last truncation that a recovery may replay, if there is one.
  std::optional<uint64_t> truncated_;
  uint64_t commits_ = 0;
  uint64_t ring_free_;    // not counting the block that is being written
  bool has_records_;      // since the last checkpoint began
  bool blocked_ = false;  // the last checkpoint found the disk full
  absl::Status failure_;
};

}  // namespace troupe::storage
