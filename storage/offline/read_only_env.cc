#include "storage/offline/read_only_env.h"

#include <utility>

#include "storage/env/posix_env.h"
#include "storage/try.h"

namespace troupe::storage {
namespace {

class read_only_file final : public file {
 public:
  explicit read_only_file(std::unique_ptr<file> real)
      : file(real->path()), real_(std::move(real)) {}

  absl::StatusOr<std::string> read(uint64_t offset, uint64_t length) override {
    return real_->read(offset, length);
  }
  absl::StatusOr<std::string> read_uncached(uint64_t offset, uint64_t length) override {
    return real_->read_uncached(offset, length);
  }
  absl::StatusOr<uint64_t> size() override { return real_->size(); }
  absl::StatusOr<std::unique_ptr<file>> open_beside(const std::string& name) override {
    return real_->open_beside(name);
  }
  absl::Status hold() override { return real_->hold(); }
  absl::Status write(uint64_t, std::string_view) override { return {}; }
  absl::Status truncate(uint64_t) override { return {}; }
  absl::Status allocate(uint64_t) override { return {}; }
  absl::Status sync() override { return {}; }

 private:
  const std::unique_ptr<file> real_;
};

class read_only_env final : public env {
 public:
  absl::StatusOr<std::unique_ptr<file>> open(const std::string& path, open_mode mode) override {
    if (mode == open_mode::create)
      return absl::ResourceExhaustedError("create " + path + ": the file system is read-only");
    TROUPE_TRY_LET(auto real, real_->open(path, open_mode::reading));
    return std::make_unique<read_only_file>(std::move(real));
  }
  absl::StatusOr<std::vector<std::string>> list(const std::string& dir) override {
    return real_->list(dir);
  }
  absl::StatusOr<std::unique_ptr<dir_lock>> lock_dir(const std::string& dir) override {
    return real_->lock_dir(dir);
  }
  absl::Status remove(const std::string&) override { return {}; }
  absl::Status rename(const std::string&, const std::string&) override { return {}; }
  absl::Status exchange(const std::string&, const std::string&) override { return {}; }
  absl::Status create_dirs(const std::string&) override { return {}; }
  absl::Status sync_dir(const std::string&) override { return {}; }

 private:
  const std::unique_ptr<env> real_ = make_posix_env();
};

}  // namespace

std::unique_ptr<env> make_read_only_env() { return std::make_unique<read_only_env>(); }

}  // namespace troupe::storage
