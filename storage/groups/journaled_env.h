// The files below one directory, with their writes going through a journal. It differs from env.h:
//
// - file::sync() does nothing; journal::commit() makes all files durable. Since only a prefix of
//   all operations survives a crash, code that syncs to order its writes stays correct.
// - A change of a name commits first, and is durable when it returns.
// - A file holds no descriptor, and cannot be used after it was removed or renamed.
// - A write reaches the other names of a file only at the next checkpoint.
// - Directories cannot be renamed, and their locks exist only in this object.
//
// Thread safe; one thread at a time for each directory.
#pragma once

#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "storage/env/env.h"
#include "storage/groups/journal.h"

namespace troupe::storage {

class journaled_env final : public env {
 public:
  // `root` is that of the journal. `real` and `writes` must outlive it.
  journaled_env(env& real, journal& writes, const std::string& root)
      : real_(real), journal_(writes), prefix_(root + "/") {}

  absl::StatusOr<std::unique_ptr<file>> open(const std::string& path, open_mode mode) override;
  absl::Status remove(const std::string& path) override;
  absl::Status rename(const std::string& from, const std::string& to) override;
  absl::Status exchange(const std::string& a, const std::string& b) override;
  absl::Status link(const std::string& from, const std::string& to) override;
  absl::Status create_dirs(const std::string& path) override { return real_.create_dirs(path); }
  absl::StatusOr<std::vector<std::string>> list(const std::string& dir) override {
    return real_.list(dir);
  }
  absl::Status sync_dir(const std::string& dir) override;
  absl::StatusOr<std::unique_ptr<dir_lock>> lock_dir(const std::string& dir) override;
  uint64_t free_space(const std::string& dir) override;
  bool has_room() const override { return !journal_.measure().full; }
  uint64_t reserve_left() const override;

 private:
  class handle;
  class held_lock;

  absl::StatusOr<std::unique_ptr<handle>> attach(const std::string& path);
  absl::Status sync_parent(const std::string& path);

  env& real_;
  journal& journal_;
  const std::string prefix_;
  mutable std::mutex mutex_;  // guards the sets
  std::set<std::string> locked_;
  std::set<std::string> synced_;  // directories whose names are all durable, below a locked one
};

}  // namespace troupe::storage
