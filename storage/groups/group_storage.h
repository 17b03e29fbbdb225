// The storage of a host with many Raft groups: a catalog of the groups, and a log and snapshots for
// each. The logs share a journal (journal.h), so one fdatasync serves all of them.
//
//   <dir>/host.identity    whose directory this is
//   <dir>/host.record      the host's record of itself and of other hosts
//   <dir>/journal          what the groups' files may still lack
//   <dir>/catalog/<name>   the host's record of a group
//   <dir>/groups/<name>/   an ordinary data directory
//
// The host's directory is closed, with a commit and a checkpoint, when the group_storage and all
// group_files are released.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include "../../proto/ids.h"
#include "../env/env.h"
#include "../env/posix_env.h"
#include "../log_storage.h"
#include "../snapshots/snapshot_store.h"
#include "group_usage.h"

namespace troupe::storage {

// Each keeps alive what it needs, also beyond the group_storage. One thread at a time for each.
struct group_files {
  std::shared_ptr<log_storage> log;
  std::shared_ptr<snapshot_store> snapshots;
};

// Thread safe, if its env is. A name that check_group_name refuses is kInvalidArgument everywhere.
class group_storage {
 public:
  virtual ~group_storage() = default;

  // The caller's record for each name. kDataLoss when both copies of one are corrupt.
  virtual absl::StatusOr<std::map<std::string, std::string>> catalog() = 0;
  // Atomic, and durable when it returns.
  virtual absl::Status put(const std::string& name, std::string_view record) = 0;
  // The same for the caller's one record of the host itself; empty at first. A host on a storage
  // that does not keep it is a new one to the others at each start.
  virtual absl::StatusOr<std::string> host_record() { return std::string(); }
  virtual absl::Status put_host_record(std::string_view /*record*/) { return absl::OkStatus(); }

  // Opens the group's data or sets it up; never overwrites what is there. `incarnation` is for a
  // new directory. Cuts a corrupt log. Everything that the result reports is durable.
  // kFailedPrecondition while the group is still open; otherwise as durable_storage::open.
  virtual absl::StatusOr<group_files> open(const std::string& name, uint64_t incarnation) = 0;
  // Deletes the group's data, but not its record. Idempotent. After an interruption, open() finds
  // all of the data or none. kFailedPrecondition while its files are still held.
  virtual absl::Status erase(const std::string& name) = 0;

  // Whether what a log calls durable is so only after the next commit().
  virtual bool defers_syncs() const = 0;
  // Makes everything durable that any log wrote before the call. An error is final for the host.
  virtual absl::Status commit() = 0;
  // A commit that touches the disk even if nothing is pending.
  virtual absl::Status probe() = 0;
  // Whether it is time to call checkpoint(). Never waits for the disk.
  virtual bool wants_checkpoint() const = 0;
  // Moves the journal's content to the groups' files, while commits and writers go on. A full disk
  // is no error, but shows in used(). An error is final for the host.
  virtual absl::Status checkpoint() = 0;
  // Overwrites the journal's old records, a piece with each call, after a checkpoint in the first.
  // True: it has no record from before the first call, and the next call begins again.
  // kResourceExhausted on a full disk; any other error is final for the host.
  virtual absl::StatusOr<bool> wipe_journal() { return true; }

  using usage = group_usage;
  // Never waits for the disk.
  virtual usage used() const = 0;
};

// kInvalidArgument unless it matches [A-Za-z0-9_.-]{1,128} and has no leading '.'.
absl::Status check_group_name(std::string_view name);

struct group_storage_options {
  // Created when it is missing.
  std::string dir;
  node_id host;
  // A random number for a new journal.
  uint64_t salt = 0;
  // The size of a new journal: at least 16 pages and 8 KiB. An existing one keeps its own.
  byte_count journal = MiB(64);
  byte_count segment = MiB(1);
  // What the disk may corrupt at once, for a new journal; at least 64. Smaller only in tests.
  uint64_t page = 4096;
  // Another engine for each group's log, in place of the journal. It gets the group's directory.
  std::function<absl::StatusOr<std::shared_ptr<log_storage>>(const std::string& dir)> open_log = {};
  // An append of this size has a sync of its own, and is not written to the journal. Another size
  // only in tests.
  byte_count large_append = KiB(128);
};

// Opens a host's directory or sets up a new one. Has no thread, clock or randomness of its own.
// `files` must outlive the result and all group_files.
//
// kFailedPrecondition when the directory is in use, or is that of another host, another engine or a
// plain node; kDataLoss when the journal is missing or corrupt; kUnimplemented when a newer Troupe
// wrote it.
absl::StatusOr<std::shared_ptr<group_storage>> open_groups(env& files,
                                                           const group_storage_options& options);
// The same on this machine's file system. Draws the salt.
absl::StatusOr<std::shared_ptr<group_storage>> open_groups_on_disk(
    group_storage_options options, sync_mode sync = sync_mode::always);
// Logs in memory, which last until they are erased, and no snapshots (null).
std::shared_ptr<group_storage> groups_in_memory();
// The same, with a new store of snapshots each time that a group is opened.
using snapshot_store_maker = std::function<absl::StatusOr<std::shared_ptr<snapshot_store>>()>;
std::shared_ptr<group_storage> groups_in_memory_with(snapshot_store_maker make_snapshots);

}  // namespace troupe::storage
