#include "storage/groups/group_storage.h"

#include <algorithm>
#include <array>
#include <atomic>
#include <mutex>
#include <utility>

#include <absl/strings/ascii.h>
#include <absl/strings/escaping.h>
#include <absl/strings/str_cat.h>

#include "proto/trace.h"
#include "storage/durable/durable_storage.h"
#include "storage/engine_check.h"
#include "storage/env/file_system.h"
#include "storage/env/files.h"
#include "storage/groups/group_claims.h"
#include "storage/groups/host_directory.h"
#include "storage/groups/journaled_env.h"
#include "storage/groups/twin_file.h"
#include "storage/on_disk.h"
#include "storage/try.h"

namespace troupe::storage {
namespace {

// Destroyed from the last member to the first.
struct open_group {
  std::shared_ptr<group_storage> host;
  std::shared_ptr<void> claim;
  std::shared_ptr<log_storage> log;
  std::unique_ptr<snapshot_store> snapshots;
};

// The part of a host's storage that does not depend on the engine of its logs. The catalog is a
// directory with a twin file for each group.
class host_storage : public group_storage, public std::enable_shared_from_this<host_storage> {
 public:
  host_storage(std::shared_ptr<env> files, group_storage_options options,
               std::unique_ptr<dir_lock> lock)
      : files_(std::move(files)), options_(std::move(options)), lock_(std::move(lock)) {}

  absl::StatusOr<std::map<std::string, std::string>> catalog() override {
    TROUPE_TRY_LET(const auto names, files_->list(catalog_));
    std::map<std::string, std::string> records;
    for (const auto& name : names) {
      if (!check_group_name(name).ok()) continue;
      const std::lock_guard guard(mutex_of_record(name));
      auto record = read_twin_file(*files_, catalog_, name);
      if (absl::IsDataLoss(record.status()))
        return absl::DataLossError(absl::StrCat(
            record.status().message(), ". Delete this file and groups/", name,
            ". If this host had a replica, then `ctl remove-replica` and `ctl add-replica` it"));
      TROUPE_TRY_LET(records[name], std::move(record));
    }
    return records;
  }

  absl::Status put(const std::string& name, std::string_view record) override {
    TROUPE_TRY(check_group_name(name));
    const std::lock_guard guard(mutex_of_record(name));
    return write_twin_file(*files_, catalog_, name, record);
  }

  absl::StatusOr<std::string> host_record() override {
    auto record = read_twin_file(*files_, options_.dir, host_record_file);
    if (absl::IsDataLoss(record.status()))
      return absl::DataLossError(absl::StrCat(
          record.status().message(), ". Delete it, and start with the address of the last start"));
    return absl::IsNotFound(record.status()) ? std::string() : std::move(record);
  }

  absl::Status put_host_record(std::string_view record) override {
    return write_twin_file(*files_, options_.dir, host_record_file, record);
  }

  absl::StatusOr<group_files> open(const std::string& name, uint64_t incarnation) override {
    const auto group = std::make_shared<open_group>();
    group->host = shared_from_this();
    TROUPE_TRY_LET(group->claim, claims_.take(name));
    const auto dir = absl::StrCat(groups_, "/", name);
    TROUPE_TRY_LET(const bool half_erased, is_being_erased(*files_, dir));
    if (half_erased) TROUPE_TRY(erase_claimed(name));
    TROUPE_TRY_LET(group->log, open_log(dir, incarnation));
    TROUPE_TRY_LET(group->snapshots, snapshot_store::open(*files_, snapshots_of(dir)));
    return group_files{{group, group->log.get()}, {group, group->snapshots.get()}};
  }

  absl::Status erase(const std::string& name) override {
    TROUPE_TRY_LET(const auto claim, claims_.take(name));
    return erase_claimed(name);
  }

 protected:
  const std::shared_ptr<env> files_;
  const group_storage_options options_;

 private:
  // Opens the log in a group's directory. This object must outlive it.
  virtual absl::StatusOr<std::shared_ptr<log_storage>> open_log(const std::string& dir,
                                                                uint64_t incarnation) = 0;
  // Durably discards what is known of a closed group outside of its directory.
  virtual absl::Status forget(const std::string& name) = 0;

  absl::Status erase_claimed(const std::string& name) {
    return erase_group(*files_, groups_, name, [&] { return forget(name); });
  }

  std::mutex& mutex_of_record(const std::string& name) {
    return record_mutexes_[std::hash<std::string>()(name) % record_mutexes_.size()];
  }

  const std::string groups_ = groups_of(options_.dir), catalog_ = catalog_of(options_.dir);
  const std::unique_ptr<dir_lock> lock_;
  std::array<std::mutex, 16> record_mutexes_;  // several, so that different names rarely wait
  group_claims claims_;
};

// Each group's log is a durable_storage on the host's journaled_env.
class journaled_host final : public host_storage {
 public:
  journaled_host(std::shared_ptr<env> files, const group_storage_options& options,
                 std::unique_ptr<dir_lock> lock, std::unique_ptr<journal> opened)
      : host_storage(std::move(files), options, std::move(lock)), journal_(std::move(opened)) {}

  ~journaled_host() override {
    if (const auto closed = close(); !closed.ok())
      TROUPE_EVENT(warn) << "the journal stays for the next start: " << closed.message();
  }

  bool defers_syncs() const override { return true; }
  absl::Status commit() override { return journal_->commit(); }
  absl::Status probe() override { return journal_->probe(); }
  bool wants_checkpoint() const override { return journal_->wants_checkpoint(); }
  absl::Status checkpoint() override { return journal_->checkpoint(); }
  absl::StatusOr<bool> wipe_journal() override { return journal_->wipe(); }
  usage used() const override {
    const auto now = journal_->measure();
    return {now.commits, byte_count(now.pending), byte_count(now.free), now.full};
  }

 private:
  absl::StatusOr<std::shared_ptr<log_storage>> open_log(const std::string& dir,
                                                        uint64_t incarnation) override {
    // What this group wrote before it was closed is reported as durable now.
    TROUPE_TRY(journal_->commit(last_close()));
    TROUPE_TRY(check_content(*files_, dir, engine::files));
    durable_options o{dir, options_.host, incarnation};
    o.log.segments = {options_.segment, byte_count(0)};
    o.log.cache = KiB(32);
    o.log.reserve = false;
    o.cut_damage = true;
    o.is_note_durable = true;  // it is in the same commit as the entries
    TROUPE_TRY_LET(auto log, durable_storage::open(journaled_, o));
    // The log may have entries whose note a crash took. They can be acknowledged from now on. If
    // neither the disk nor the journal has room for the note, the group must open all the same.
    const uint64_t before = journal_->position();
    const auto space = journal_->measure();
    if (!space.full || space.reserve >= journal_->page()) TROUPE_TRY(log->sync());
    if (journal_->position() != before) TROUPE_TRY(journal_->commit());
    return std::shared_ptr<log_storage>(log.release(), [this](log_storage* closed) {
      delete closed;
      const std::lock_guard guard(mutex_);
      last_close_ = journal_->position();
    });
  }

  absl::Status forget(const std::string& name) override { return journal_->forget(name); }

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
    TROUPE_TRY(files_->open(marker, open_mode::create).status());
    return files_->sync_dir(options_.dir);
  }

  const std::unique_ptr<journal> journal_;
  journaled_env journaled_{*files_, *journal_, groups_of(options_.dir)};
  std::mutex mutex_;
  uint64_t last_close_ = 0;  // the journal's position when a log was last closed
};

// Each group's log is opened by the caller's function, and syncs by itself.
class host_of_separate_logs final : public host_storage {
 public:
  using host_storage::host_storage;

  bool defers_syncs() const override { return false; }
  absl::Status commit() override { return absl::OkStatus(); }
  bool wants_checkpoint() const override { return false; }
  absl::Status checkpoint() override { return absl::OkStatus(); }

  // A disk that reports that it is full has answered.
  absl::Status probe() override {
    const std::lock_guard guard(probing_);
    const auto touched = touch();
    free_ = files_->free_space(options_.dir);
    return absl::IsResourceExhausted(touched) ? absl::OkStatus() : touched;
  }

  usage used() const override {
    const byte_count free(free_);
    return {0, byte_count(0), free, free < options_.segment};
  }

 private:
  absl::StatusOr<std::shared_ptr<log_storage>> open_log(const std::string& dir, uint64_t) override {
    const std::lock_guard guard(opening_);  // the caller's function need not be thread safe
    return options_.open_log(dir);
  }

  absl::Status forget(const std::string&) override { return absl::OkStatus(); }

  absl::Status touch() {
    const auto path = options_.dir + "/probe";
    auto to = files_->open(path, open_mode::existing);
    if (absl::IsNotFound(to.status())) to = files_->open(path, open_mode::create);
    TROUPE_TRY(to.status());
    // A whole block, so that the kernel need not read one that may be bad.
    TROUPE_TRY((*to)->write(0, std::string((*to)->block_size(), 'p')));
    return (*to)->sync();
  }

  std::mutex opening_, probing_;
  std::atomic<uint64_t> free_ = files_->free_space(options_.dir);
};

// Removes what interrupted writes left, and makes the rest durable.
absl::Status recover_catalog(env& files, const std::string& dir) {
  TROUPE_TRY_LET(const auto names, files.list(dir));
  for (const auto& name : names)
    if (name.starts_with('.')) TROUPE_TRY(files.remove(dir + "/" + name));
  return files.sync_dir(dir);
}

absl::StatusOr<std::unique_ptr<journal>> open_journal(env& files,
                                                      const group_storage_options& options) {
  TROUPE_TRY_LET(auto ring, ring_file::open(files, options.dir));
  if (ring.header().host != options.host)
    return absl::DataLossError(
        absl::StrCat(ring.path(), ": it is the journal of host ", ring.header().host.value));
  TROUPE_TRY(remove_if_there(files, absl::StrCat(options.dir, "/", empty_journal_marker)));
  TROUPE_TRY(files.sync_dir(options.dir));
  return journal::open(files, std::move(ring), groups_of(options.dir), options.large_append);
}

absl::StatusOr<std::shared_ptr<group_storage>> start_host(const std::shared_ptr<env>& files,
                                                          const group_storage_options& options) {
  TROUPE_TRY_LET(auto lock, claim_host_directory(*files, options));
  TROUPE_TRY(recover_catalog(*files, catalog_of(options.dir)));
  if (options.open_log)
    return std::make_shared<host_of_separate_logs>(files, options, std::move(lock));
  TROUPE_TRY_LET(auto opened, open_journal(*files, options));
  return std::make_shared<journaled_host>(files, options, std::move(lock), std::move(opened));
}

}  // namespace

absl::Status check_group_name(std::string_view name) {
  const auto allowed = [](char c) {
    return absl::ascii_isalnum(c) || c == '_' || c == '.' || c == '-';
  };
  if (!name.empty() && name.size() <= 128 && name[0] != '.' && std::ranges::all_of(name, allowed))
    return absl::OkStatus();
  return absl::InvalidArgumentError(absl::StrCat(
      "\"", absl::CHexEscape(std::string(name.substr(0, 140))),
      "\" is no group name: use 1 to 128 letters, digits, '_', '-' and '.', but no '.' first"));
}

absl::StatusOr<std::shared_ptr<group_storage>> open_groups(env& files,
                                                           const group_storage_options& options) {
  return start_host(std::shared_ptr<env>(&files, [](env*) {}), options);
}

absl::StatusOr<std::shared_ptr<group_storage>> open_groups_on_disk(group_storage_options options,
                                                                   sync_mode sync) {
  options.salt = draw_incarnation();
  TROUPE_TRY_LET(auto host, start_host(make_posix_env(sync), options));
  warn_of_file_system(absl::StrCat(options.dir, "/", journal_file));
  return host;
}

}  // namespace troupe::storage
