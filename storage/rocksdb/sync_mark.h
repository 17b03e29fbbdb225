// Records outside of a database how far it was durable, so that a loss is detected.
//
// After a power cut, RocksDB keeps its write-ahead log up to the first corrupt record. It cannot
// tell a torn write from corruption of synced data: both silently end the log. So after each sync
// the mark gets the number of the last write and the end of the log, and opening refuses a database
// that ends before them. The mark is overwritten in place, within one sector, and not synced: after
// a power cut it may name less than was durable, but never more.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include <absl/status/status.h>
#include <absl/status/statusor.h>
#include <rocksdb/file_system.h>

#include "../../proto/ids.h"

namespace troupe::storage {

// One thread. The file system must outlive it.
class sync_mark {
 public:
  // Makes a new file at `path` with the number 0. Durable when it returns.
  static absl::StatusOr<std::unique_ptr<sync_mark>> create(rocksdb::FileSystem& files,
                                                           const std::string& path,
                                                           uint64_t incarnation);
  // kNotFound when there is no file, kDataLoss when it is corrupt.
  static absl::StatusOr<std::unique_ptr<sync_mark>> open(rocksdb::FileSystem& files,
                                                         const std::string& path);

  // The incarnation of the data.
  uint64_t incarnation() const { return incarnation_; }
  // All writes up to this one were durable,
  uint64_t number() const { return number_; }
  // and the log ended here at that time.
  log_index tail() const { return tail_; }

  absl::Status move_to(uint64_t number, log_index tail);

  // As in log_storage. The notes follow the mark in its file.
  absl::Status note_committed(log_index last);
  log_index committed() const { return committed_; }
  absl::Status save_lease(duration lease);
  duration saved_lease() const { return lease_; }

 private:
  sync_mark(std::string path, std::unique_ptr<rocksdb::FSRandomRWFile> file);

  const std::string path_;
  const std::unique_ptr<rocksdb::FSRandomRWFile> file_;
  uint64_t incarnation_ = 0;
  uint64_t number_ = 0;
  log_index tail_, committed_;
  duration lease_{0};
};

}  // namespace troupe::storage
