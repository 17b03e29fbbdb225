#include "storage/offline/trial.h"

#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <system_error>
#include <utility>
#include <vector>

#include <absl/strings/str_cat.h>

#include "storage/durable/durable_storage.h"
#include "storage/engine_check.h"
#include "storage/env/posix_env.h"
#include "storage/identity.h"
#include "storage/refusal.h"
#include "storage/try.h"

namespace troupe::storage {
namespace {

absl::Status would_change(const std::string& path) { return absl::CancelledError(path); }

// Reads a real file. Writes have no effect: the engine overwrites only what it has read, as the
// older copy of the vote.
class tried_file final : public file {
 public:
  explicit tried_file(std::unique_ptr<file> real) : file(real->path()), real_(std::move(real)) {}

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
  absl::Status write(uint64_t, std::string_view) override { return absl::OkStatus(); }
  absl::Status sync() override { return absl::OkStatus(); }
  absl::Status truncate(uint64_t) override { return would_change(path()); }
  absl::Status allocate(uint64_t) override { return absl::OkStatus(); }

 private:
  const std::unique_ptr<file> real_;
};

class trial_env final : public env {
 public:
  absl::StatusOr<std::unique_ptr<file>> open(const std::string& path, open_mode mode) override {
    if (mode == open_mode::create) return would_change(path);
    TROUPE_TRY_LET(auto real, real_->open(path, mode));
    return std::make_unique<tried_file>(std::move(real));
  }
  // A start removes only leftovers, which it does not read again.
  absl::Status remove(const std::string&) override { return absl::OkStatus(); }
  absl::Status rename(const std::string& from, const std::string&) override {
    return would_change(from);
  }
  absl::Status exchange(const std::string& a, const std::string&) override {
    return would_change(a);
  }

  absl::Status create_dirs(const std::string& path) override {
    std::error_code error;
    const auto wanted = std::filesystem::absolute(path);
    auto there = wanted;
    while (!std::filesystem::exists(std::filesystem::symlink_status(there, error)) &&
           there.has_relative_path()) {
      if (error == std::errc::filename_too_long)
        return absl::ErrnoToStatus(error.value(), absl::StrCat("create directory ", path));
      there = there.parent_path();
    }
    // It exists, so this only tells whether it is a directory.
    TROUPE_TRY(real_->create_dirs(there.string()));
    if (there == wanted) return absl::OkStatus();
    if (::access(there.c_str(), W_OK | X_OK) != 0)
      return absl::ErrnoToStatus(errno, absl::StrCat("create directory ", path));
    return would_change(path);
  }

  absl::StatusOr<std::vector<std::string>> list(const std::string& dir) override {
    return real_->list(dir);
  }
  absl::Status sync_dir(const std::string&) override { return absl::OkStatus(); }
  absl::StatusOr<std::unique_ptr<dir_lock>> lock_dir(const std::string& dir) override {
    return real_->lock_dir(dir);
  }

 private:
  const std::unique_ptr<env> real_ = make_posix_env(sync_mode::never);
};

// The file system outlives what reads from it.
struct trial {
  trial_env files;
  std::unique_ptr<durable_storage> log;
  std::unique_ptr<snapshot_store> snapshots;
};

absl::Status run(trial& t, const std::string& dir, node_id node) {
  TROUPE_TRY(check_engine(t.files, dir, engine::files));
  const durable_options o{.dir = dir, .node = node, .cut_damage = true};
  // A start goes on to the snapshots when it has tidied up the log.
  if (auto log = durable_storage::open(t.files, o); log.ok())
    t.log = *std::move(log);
  else if (!absl::IsCancelled(log.status()))
    return log.status();
  if (node_of(dir)) TROUPE_TRY(read_refusal(t.files, dir));
  TROUPE_TRY_LET(t.snapshots, snapshot_store::open(t.files, snapshots_of(dir)));
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<std::shared_ptr<snapshot_store>> try_on_disk(const std::string& dir, node_id node) {
  auto t = std::make_shared<trial>();
  auto done = run(*t, dir, node);
  if (absl::IsCancelled(done)) return nullptr;
  if (!done.ok()) return done;
  return std::shared_ptr<snapshot_store>(t, t->snapshots.get());
}

absl::StatusOr<std::shared_ptr<snapshot_store>> try_while_in_use(const std::string& dir,
                                                                 node_id node) {
  auto t = std::make_shared<trial>();
  TROUPE_TRY(check_engine(t->files, dir, engine::files));
  TROUPE_TRY_LET(const auto owner, read_identity(t->files, dir));
  if (owner && owner->node != node)
    return absl::FailedPreconditionError(absl::StrCat("data directory ", dir, " belongs to node ",
                                                      owner->node.value, ", not to node ",
                                                      node.value));
  auto snapshots = snapshot_store::open(t->files, snapshots_of(dir));
  // The node may replace its snapshot at any time.
  if (absl::IsCancelled(snapshots.status()) || absl::IsNotFound(snapshots.status())) return nullptr;
  TROUPE_TRY_LET(t->snapshots, std::move(snapshots));
  return std::shared_ptr<snapshot_store>(t, t->snapshots.get());
}

bool is_in_use(const std::string& dir) {
  std::error_code error;
  return std::filesystem::is_directory(dir, error) &&
         absl::IsFailedPrecondition(trial_env().lock_dir(dir).status());
}

node_id node_of(const std::string& dir) {
  trial_env files;
  const auto owner = read_identity(files, dir);
  return owner.ok() && *owner ? (*owner)->node : node_id();
}

}  // namespace troupe::storage
