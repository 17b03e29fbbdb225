#include "storage/groups/journaled_env.h"

#include <algorithm>
#include <utility>

#include <absl/strings/str_cat.h>

#include "storage/try.h"

namespace troupe::storage {
namespace {

std::string directory_of(const std::string& path) { return path.substr(0, path.rfind('/')); }

}  // namespace

class journaled_env::handle final : public file {
 public:
  handle(std::string path, journaled_env& owner, pending_ptr attached)
      : file(std::move(path)), owner_(owner), state_(std::move(attached)) {}
  ~handle() override { owner_.journal_.detach(state_); }

  const pending_ptr& state() const { return state_; }

  absl::Status write(uint64_t offset, std::string_view bytes) override {
    return owner_.journal_.write(state_, offset, bytes);
  }
  absl::StatusOr<std::string> read(uint64_t offset, uint64_t length) override {
    return owner_.journal_.read(state_, offset, length);
  }
  absl::StatusOr<std::string> read_uncached(uint64_t offset, uint64_t length) override {
    return owner_.journal_.read(state_, offset, length, journal::cache_use::bypass);
  }
  absl::StatusOr<uint64_t> size() override { return state_->size; }
  uint64_t block_size() const override { return owner_.journal_.page(); }
  void uncache(uint64_t offset, uint64_t length) override {
    if (const auto real = owner_.real_.open(path(), open_mode::reading); real.ok())
      (*real)->uncache(offset, length);
  }
  absl::Status truncate(uint64_t size) override { return owner_.journal_.truncate(state_, size); }
  absl::Status allocate(uint64_t) override { return absl::OkStatus(); }
  absl::Status sync() override { return absl::OkStatus(); }
  // The journal discards the cache itself, before it writes anything to the file again.
  absl::Status discard_cache() override { return absl::OkStatus(); }

 private:
  journaled_env& owner_;
  const pending_ptr state_;
};

class journaled_env::held_lock final : public dir_lock {
 public:
  held_lock(journaled_env& owner, std::string dir) : owner_(owner), dir_(std::move(dir)) {}
  // Others may change the directory from now on.
  ~held_lock() override {
    const std::lock_guard guard(owner_.mutex_);
    auto& synced = owner_.synced_;
    owner_.locked_.erase(dir_);
    synced.erase(dir_);
    const std::string below = dir_ + "/";
    for (auto at = synced.lower_bound(below); at != synced.end() && at->starts_with(below);)
      at = synced.erase(at);
  }

 private:
  journaled_env& owner_;
  const std::string dir_;
};

absl::StatusOr<std::unique_ptr<journaled_env::handle>> journaled_env::attach(
    const std::string& path) {
  if (!path.starts_with(prefix_))
    return absl::InvalidArgumentError(absl::StrCat("open ", path, ": it is not in ", prefix_));
  TROUPE_TRY_LET(auto state, journal_.attach(path.substr(prefix_.size())));
  return std::make_unique<handle>(path, *this, std::move(state));
}

absl::StatusOr<std::unique_ptr<file>> journaled_env::open(const std::string& path, open_mode mode) {
  if (mode == open_mode::create) {
    TROUPE_TRY(journal_.commit());
    TROUPE_TRY(real_.open(path, mode).status());
    TROUPE_TRY(sync_parent(path));
  }
  TROUPE_TRY_LET(auto opened, attach(path));
  return opened;
}

absl::Status journaled_env::remove(const std::string& path) {
  TROUPE_TRY_LET(const auto removed, attach(path));
  return journal_.retire(removed->state(), [&] {
    TROUPE_TRY(real_.remove(path));
    return sync_parent(path);
  });
}

absl::Status journaled_env::rename(const std::string& from, const std::string& to) {
  TROUPE_TRY_LET(const auto moved, attach(from));
  TROUPE_TRY(journal_.settle(moved->state()));
  if (const auto replaced = attach(to); !absl::IsNotFound(replaced.status())) {
    TROUPE_TRY(replaced.status());
    TROUPE_TRY(journal_.settle((*replaced)->state()));
    TROUPE_TRY(journal_.forget((*replaced)->state()->name));
  }
  return journal_.retire(moved->state(), [&] {
    TROUPE_TRY(real_.rename(from, to));
    if (directory_of(from) != directory_of(to)) TROUPE_TRY(sync_parent(to));
    return sync_parent(from);
  });
}

absl::Status journaled_env::exchange(const std::string& a, const std::string&) {
  return absl::UnimplementedError(absl::StrCat("exchange ", a, ": not possible with a journal"));
}

absl::Status journaled_env::link(const std::string& from, const std::string& to) {
  TROUPE_TRY_LET(const auto linked, attach(from));
  TROUPE_TRY(journal_.settle(linked->state()));
  TROUPE_TRY(real_.link(from, to));
  return sync_parent(to);
}

// After a failure nobody knows which file the records of this name would be replayed onto.
absl::Status journaled_env::sync_parent(const std::string& path) {
  auto dir = directory_of(path);
  TROUPE_TRY(journal_.outcome_of(real_.sync_dir(dir)));
  const std::lock_guard guard(mutex_);
  synced_.insert(std::move(dir));
  return absl::OkStatus();
}

// Needed once: an earlier process may have ended between a change and its sync.
absl::Status journaled_env::sync_dir(const std::string& dir) {
  std::unique_lock guard(mutex_);
  if (synced_.contains(dir)) return absl::OkStatus();
  guard.unlock();
  TROUPE_TRY(real_.sync_dir(dir));
  guard.lock();
  synced_.insert(dir);
  return absl::OkStatus();
}

absl::StatusOr<std::unique_ptr<dir_lock>> journaled_env::lock_dir(const std::string& dir) {
  // An offline tool may have begun before the host. Later ones see the host (engine_check.h).
  TROUPE_TRY(real_.lock_dir(dir).status());
  const std::lock_guard guard(mutex_);
  if (!locked_.insert(dir).second)
    return absl::FailedPreconditionError(absl::StrCat("directory ", dir, " is in use"));
  return std::make_unique<held_lock>(*this, dir);
}

uint64_t journaled_env::free_space(const std::string&) {
  journal_.look_at_disk();
  return journal_.measure().free;
}

// Equal shares of one half; the other is for votes and for the padding of blocks.
uint64_t journaled_env::reserve_left() const {
  const uint64_t shared = journal_.measure().reserve / 2;
  const std::lock_guard guard(mutex_);
  return shared / std::max<uint64_t>(locked_.size(), 1);
}

}  // namespace troupe::storage
