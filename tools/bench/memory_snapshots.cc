#include "tools/bench/memory_snapshots.h"

#include <mutex>
#include <utility>

#include "storage/env/memory_env.h"
#include "storage/try.h"

namespace troupe::bench {
namespace {

// A memory_env is for one thread at a time, but a snapshot is read while the next is written.
template <class T>
class locked {
 public:
  locked(std::shared_ptr<std::mutex> mutex, std::shared_ptr<T> value)
      : mutex_(std::move(mutex)), value_(std::move(value)) {}
  locked(const locked&) = delete;
  ~locked() {
    const std::lock_guard guard(*mutex_);
    value_.reset();
  }

  // The lock is held until the end of the expression.
  auto operator->() const {
    struct access {
      std::unique_lock<std::mutex> lock;
      T* value;
      T* operator->() const { return value; }
    };
    return access{std::unique_lock(*mutex_), value_.get()};
  }

 private:
  std::shared_ptr<std::mutex> mutex_;
  std::shared_ptr<T> value_;
};

class locked_file final : public storage::file {
 public:
  locked_file(std::shared_ptr<std::mutex> mutex, std::unique_ptr<storage::file> inner)
      : file(inner->path()), file_(std::move(mutex), std::move(inner)) {}

  absl::Status write(uint64_t offset, std::string_view bytes) override {
    return file_->write(offset, bytes);
  }
  absl::StatusOr<std::string> read(uint64_t offset, uint64_t length) override {
    return file_->read(offset, length);
  }
  absl::StatusOr<uint64_t> size() override { return file_->size(); }
  absl::Status truncate(uint64_t size) override { return file_->truncate(size); }
  absl::Status allocate(uint64_t size) override { return file_->allocate(size); }
  absl::Status sync() override { return file_->sync(); }

 private:
  locked<storage::file> file_;
};

class locked_env final : public storage::env {
 public:
  absl::StatusOr<std::unique_ptr<storage::file>> open(const std::string& path,
                                                      storage::open_mode mode) override {
    TROUPE_TRY_LET(auto opened, env_->open(path, mode));
    return std::make_unique<locked_file>(mutex_, std::move(opened));
  }
  absl::Status remove(const std::string& path) override { return env_->remove(path); }
  absl::Status rename(const std::string& from, const std::string& to) override {
    return env_->rename(from, to);
  }
  absl::Status exchange(const std::string& a, const std::string& b) override {
    return env_->exchange(a, b);
  }
  absl::Status create_dirs(const std::string& path) override { return env_->create_dirs(path); }
  absl::StatusOr<std::vector<std::string>> list(const std::string& dir) override {
    return env_->list(dir);
  }
  absl::Status sync_dir(const std::string& dir) override { return env_->sync_dir(dir); }
  absl::StatusOr<std::unique_ptr<storage::dir_lock>> lock_dir(const std::string& dir) override {
    return env_->lock_dir(dir);
  }

 private:
  struct disk {
    std::mutex mutex;
    storage::memory_env files;
  };
  std::shared_ptr<disk> disk_ = std::make_shared<disk>();
  // Through this pointer an open file keeps the disk alive: its reader may outlive the store.
  std::shared_ptr<std::mutex> mutex_{disk_, &disk_->mutex};
  locked<storage::env> env_{mutex_, {disk_, &disk_->files}};
};

}  // namespace

absl::StatusOr<std::shared_ptr<storage::snapshot_store>> snapshots_in_memory() {
  struct store_and_files {
    locked_env files;
    std::unique_ptr<storage::snapshot_store> store;
  };
  const auto both = std::make_shared<store_and_files>();
  TROUPE_TRY_LET(both->store,
                 storage::snapshot_store::open(both->files, storage::snapshots_of("data")));
  return std::shared_ptr<storage::snapshot_store>(both, both->store.get());
}

}  // namespace troupe::bench
