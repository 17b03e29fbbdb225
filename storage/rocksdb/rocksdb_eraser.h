// Removes deleted and overwritten records from all files of a database, on a thread of its own.
//
// RocksDB drops such a record only when a compaction happens to take it, which may be never. So a
// pass rewrites the whole column family. A process runs one pass at a time, since each needs space
// for a copy of its tables.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <future>
#include <string>
#include <system_error>
#include <vector>

#include <absl/cleanup/cleanup.h>
#include <absl/status/status.h>
#include <absl/status/statusor.h>
#include <rocksdb/db.h>

#include "storage/rocksdb/rocksdb_open.h"
#include "storage/rocksdb/rocksdb_status.h"
#include "storage/try.h"

namespace troupe::storage {

class rocksdb_eraser {
 public:
  // For a database whose keys are users' data. Its manifest lists the first and last key of every
  // table that it ever had, so with these options each change of the tables begins a new manifest.
  // The empty key must be unused. A template, because only RocksDB 10.8 and later have the ratio.
  static void erase_keys_too(auto& options) {
    options.max_manifest_file_size = smallest_manifest;
    if constexpr (requires { options.max_manifest_space_amp_pct; })
      options.max_manifest_space_amp_pct = 0;
  }

  // `db` and `family` must outlive it.
  rocksdb_eraser(rocksdb::DB& db, rocksdb::ColumnFamilyHandle& family) : db_(db), family_(family) {}
  ~rocksdb_eraser() { cancel(); }

  // Begins a pass, or looks whether it has ended. True: the files have nothing that was deleted or
  // overwritten before the pass, unless an iterator, snapshot or checkpoint keeps it. An error ends
  // the pass; kResourceExhausted says that it lacks space or a thread.
  absl::StatusOr<bool> poll() {
    if (!has_begun()) TROUPE_TRY(begin());
    if (!has_begun() || pass_.wait_for(std::chrono::seconds(0)) != std::future_status::ready)
      return false;
    TROUPE_TRY(pass_.get());
    return true;
  }
  bool has_begun() const { return pass_.valid(); }
  // Waits until the thread has stopped. The next poll() begins a new pass.
  void cancel() {
    if (!has_begun()) return;
    db_.DisableManualCompaction();
    pass_.get().IgnoreError();
    db_.EnableManualCompaction();
  }

 private:
  static constexpr uint64_t smallest_manifest = 1;

  // Does nothing while another database has its pass.
  absl::Status begin() try {
    if (is_any_running_.exchange(true)) return absl::OkStatus();
    pass_ = std::async(std::launch::async, [this] {
      const absl::Cleanup end = [] { is_any_running_ = false; };
      return run();
    });
    return absl::OkStatus();
  } catch (const std::system_error& e) {
    is_any_running_ = false;
    return absl::ResourceExhaustedError(std::string("cannot start a thread: ") + e.what());
  }

  absl::Status run() {
    TROUPE_TRY(check_space());
    TROUPE_TRY(flush_all_families());
    // A compaction may move tables down unchanged. It then rewrites them on the last level, but
    // only if that had tables before.
    if (const auto all = tables(); all.levels.front().size == all.size) TROUPE_TRY(compact());
    TROUPE_TRY(compact());
    if (db_.GetDBOptions().max_manifest_file_size == smallest_manifest)
      TROUPE_TRY(begin_new_manifest());
    return await_removal_of_files();
  }

  rocksdb::ColumnFamilyMetaData tables() const {
    rocksdb::ColumnFamilyMetaData all;
    db_.GetColumnFamilyMetaData(&family_, &all);
    return all;
  }

  // A compaction that fills the disk would end all writing.
  absl::Status check_space() const {
    const uint64_t needed = tables().size + 2 * db_.GetOptions(&family_).write_buffer_size;
    if (free_bytes_at(*db_.GetFileSystem(), db_.GetName()) > needed) return absl::OkStatus();
    return checked(rocksdb::Status::NoSpace("it needs room for a copy of its tables"));
  }

  // The families share their write-ahead logs.
  absl::Status flush_all_families() {
    std::vector<std::string> names;
    uint64_t manifest_bytes = 0;
    return checked(db_.GetLiveFiles(names, &manifest_bytes, /*flush_memtable=*/true));
  }

  absl::Status compact() {
    rocksdb::CompactRangeOptions options;
    options.exclusive_manual_compaction = false;
    options.bottommost_level_compaction = rocksdb::BottommostLevelCompaction::kForceOptimized;
    return checked(db_.CompactRange(options, &family_, nullptr, nullptr));
  }

  // The manifest of the compaction still begins with the tables that it has replaced.
  absl::Status begin_new_manifest() {
    rocksdb::WriteOptions options;
    options.disableWAL = true;
    TROUPE_TRY(checked(db_.Delete(options, &family_, "")));
    return flush_all_families();
  }

  // RocksDB removes old files after it has reported a job as done. Only this call waits for that.
  absl::Status await_removal_of_files() {
    rocksdb::VectorLogPtr logs;
    return checked(db_.GetSortedWalFiles(logs));
  }

  absl::Status checked(const rocksdb::Status& status) const {
    return status_of(status, db_.GetName());
  }

  static inline std::atomic<bool> is_any_running_ = false;
  rocksdb::DB& db_;
  rocksdb::ColumnFamilyHandle& family_;
  std::future<absl::Status> pass_;
};

}  // namespace troupe::storage
