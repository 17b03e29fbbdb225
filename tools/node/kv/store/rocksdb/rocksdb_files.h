// Works on the directories of a machine's database through RocksDB's file system, so that tests can
// simulate a power cut for all of them.
//
// Thread safe: there is no state.
#pragma once

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "rocksdb/file_system.h"

namespace troupe::kv {

absl::StatusOr<bool> exists(rocksdb::FileSystem& files, const std::string& path);
absl::Status make_dir(rocksdb::FileSystem& files, const std::string& dir);
// Sorted.
absl::StatusOr<std::vector<std::string>> list(rocksdb::FileSystem& files, const std::string& dir);
// Removes the directory with all that is in it. It need not exist.
absl::Status remove_tree(rocksdb::FileSystem& files, const std::string& dir);
absl::Status rename(rocksdb::FileSystem& files, const std::string& from, const std::string& to);
absl::Status sync_dir(rocksdb::FileSystem& files, const std::string& dir);

}  // namespace troupe::kv
