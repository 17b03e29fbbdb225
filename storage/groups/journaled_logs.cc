// Each group's log is a durable_storage on the host's journaled_env.
#include <mutex>
#include <utility>

#include <absl/strings/str_cat.h>

#include "proto/trace.h"
#include "storage/durable/durable_storage.h"
#include "storage/engine_check.h"
#include "storage/env/files.h"
#include "storage/groups/group_logs.h"
#include "storage/groups/host_directory.h"
#include "storage/groups/journaled_env.h"
#include "storage/try.h"

namespace troupe::storage {
namespace {

class journaled_logs final : public group_logs {
 public:
  journaled_logs(env& files, const group_storage_options& options, std::unique_ptr<journal> opened)
      : real_(files),
        options_(options),
        journal_(std::move(opened)),
        journaled_(files, *journal_, groups_of(options.dir)) {}

  ~journaled_logs() override {
    if (const auto closed = close(); !closed.ok())
      TROUPE_EVENT(warn) << "the journal stays for the next start: " << closed.message();
  }

  absl::StatusOr<std::shared_ptr<log_storage>> open(const std::string& dir,
                                                    uint64_t incarnation) override {
    // What this group wrote before it was closed is reported as durable now.
    TROUPE_TRY(journal_->commit(last_close()));
    TROUPE_TRY(check_content(real_, dir, engine::files));
    durable_options o{dir, options_.host, incarnation};
    o.log.segments = {options_.segment, byte_count(0)};
    o.log.cache = KiB(32);
    o.log.reserve = false;
    o.cut_damage = true;
    TROUPE_TRY_LET(auto log, durable_storage::open(journaled_, o));
    return std::shared_ptr<log_storage>(log.release(), [this](log_storage* closed) {
      delete closed;
      const std::lock_guard guard(mutex_);
      last_close_ = journal_->position();
    });
  }

  absl::Status forget(const std::string& name) override { return journal_->forget(name); }
  bool defers_syncs() const override { return true; }
  absl::Status commit() override { return journal_->commit(); }
  absl::Status probe() override { return journal_->probe(); }
  bool wants_checkpoint() const override { return journal_->wants_checkpoint(); }
  absl::Status checkpoint() override { return journal_->checkpoint(); }
  group_storage::usage used() const override {
    const auto now = journal_->measure();
    return {now.commits, byte_count(now.pending), byte_count(now.free), now.full};
  }

 private:
  uint64_t last_close() {
    const std::lock_guard guard(mutex_);
    return last_close_;
  }

  absl::Status close() {
    // A checkpoint opens files anew, so it would not notice that a simulated disk has crashed.
    TROUPE_TRY(journal_->probe());
    TROUPE_TRY(journal_->checkpoint());
    if (!journal_->measure().empty) return absl::ResourceExhaustedError("the disk is full");
    const auto marker = absl::StrCat(options_.dir, "/", empty_journal_marker);
    TROUPE_TRY(real_.open(marker, open_mode::create).status());
    return real_.sync_dir(options_.dir);
  }

  env& real_;
  const group_storage_options options_;
  const std::unique_ptr<journal> journal_;
  journaled_env journaled_;
  std::mutex mutex_;
  uint64_t last_close_ = 0;  // the journal's position when a log was last closed
};

}  // namespace

absl::StatusOr<std::unique_ptr<group_logs>> open_journaled_logs(
    env& files, const group_storage_options& options) {
  TROUPE_TRY_LET(auto ring, ring_file::open(files, options.dir));
  if (ring.header().host != options.host)
    return absl::DataLossError(
        absl::StrCat(ring.path(), ": it is the journal of host ", ring.header().host.value));
  TROUPE_TRY(remove_if_there(files, absl::StrCat(options.dir, "/", empty_journal_marker)));
  TROUPE_TRY(files.sync_dir(options.dir));
  TROUPE_TRY_LET(auto opened, journal::open(files, std::move(ring), groups_of(options.dir)));
  return std::make_unique<journaled_logs>(files, options, std::move(opened));
}

}  // namespace troupe::storage
