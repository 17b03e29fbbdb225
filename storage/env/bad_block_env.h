// An env in which a block that cannot be read looks like a corrupt one, so that the checksums and
// repairs of its caller cover both. Where the file system has checksums, a flipped bit looks so
// too.
//
// A block is bad when repeated reads fail with an input/output error (kUnknown). It then reads as
// bytes of 0xff. A write to a part of it replaces the whole block, since the kernel would have to
// read the rest.
//
// The error is passed on if the disk seems to fail as a whole: when neither the first nor the last
// byte of the file can be read, or when one handle has met more than 1 MiB of bad blocks.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "storage/env/env.h"

namespace troupe::storage {

// `real` must outlive it. The files that it opens need only `real`.
class bad_block_env final : public env {
 public:
  explicit bad_block_env(env& real) : real_(real) {}

  absl::StatusOr<std::unique_ptr<file>> open(const std::string& path, open_mode mode) override;

  absl::Status remove(const std::string& path) override { return real_.remove(path); }
  absl::Status rename(const std::string& from, const std::string& to) override {
    return real_.rename(from, to);
  }
  absl::Status exchange(const std::string& a, const std::string& b) override {
    return real_.exchange(a, b);
  }
  absl::Status link(const std::string& from, const std::string& to) override {
    return real_.link(from, to);
  }
  absl::Status create_dirs(const std::string& path) override { return real_.create_dirs(path); }
  absl::StatusOr<std::vector<std::string>> list(const std::string& dir) override {
    return real_.list(dir);
  }
  absl::StatusOr<std::vector<std::string>> list_dirs(const std::string& dir) override {
    return real_.list_dirs(dir);
  }
  absl::Status sync_dir(const std::string& dir) override { return real_.sync_dir(dir); }
  absl::Status sync_together(const std::string& dir,
                             absl::FunctionRef<absl::Status()> write) override {
    return real_.sync_together(dir, write);
  }
  absl::StatusOr<std::unique_ptr<dir_lock>> lock_dir(const std::string& dir) override {
    return real_.lock_dir(dir);
  }
  uint64_t free_space(const std::string& dir) override { return real_.free_space(dir); }
  bool has_room() const override { return real_.has_room(); }
  uint64_t reserve_left() const override { return real_.reserve_left(); }

 private:
  env& real_;
};

}  // namespace troupe::storage
