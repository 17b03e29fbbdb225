#include "tools/node/kv/store/rocksdb/rocksdb_files.h"

#include <algorithm>

#include "storage/try.h"
#include "tools/node/kv/store/rocksdb/rocksdb_error.h"

namespace troupe::kv {

absl::StatusOr<bool> exists(rocksdb::FileSystem& files, const std::string& path) {
  const auto found = files.FileExists(path, {}, nullptr);
  if (found.IsNotFound() || found.IsPathNotFound()) return false;
  if (!found.ok()) return status_of(found, path);
  return true;
}

absl::Status make_dir(rocksdb::FileSystem& files, const std::string& dir) {
  return status_of(files.CreateDirIfMissing(dir, {}, nullptr), dir);
}

absl::StatusOr<std::vector<std::string>> list(rocksdb::FileSystem& files, const std::string& dir) {
  std::vector<std::string> names;
  TROUPE_TRY(status_of(files.GetChildren(dir, {}, &names, nullptr), dir));
  std::erase(names, ".");
  std::erase(names, "..");
  std::ranges::sort(names);
  return names;
}

absl::Status remove_tree(rocksdb::FileSystem& files, const std::string& dir) {
  const auto there = exists(files, dir);
  if (!there.ok() || !*there) return there.status();
  TROUPE_TRY_LET(const auto names, list(files, dir));
  for (const auto& name : names) {
    const auto path = dir + "/" + name;
    bool is_dir = false;
    TROUPE_TRY(status_of(files.IsDirectory(path, {}, &is_dir, nullptr), path));
    TROUPE_TRY(is_dir ? remove_tree(files, path)
                      : status_of(files.DeleteFile(path, {}, nullptr), path));
  }
  return status_of(files.DeleteDir(dir, {}, nullptr), dir);
}

absl::Status rename(rocksdb::FileSystem& files, const std::string& from, const std::string& to) {
  return status_of(files.RenameFile(from, to, {}, nullptr), from);
}

absl::Status sync_dir(rocksdb::FileSystem& files, const std::string& dir) {
  std::unique_ptr<rocksdb::FSDirectory> opened;
  TROUPE_TRY(status_of(files.NewDirectory(dir, {}, &opened, nullptr), dir));
  return status_of(opened->Fsync({}, nullptr), dir);
}

}  // namespace troupe::kv
