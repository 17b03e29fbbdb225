#include "storage/groups/group_storage.h"

#include <algorithm>
#include <utility>

#include <absl/strings/ascii.h>
#include <absl/strings/escaping.h>
#include <absl/strings/str_cat.h>

#include "storage/groups/group_catalog.h"
#include "storage/groups/group_claims.h"
#include "storage/groups/group_logs.h"
#include "storage/groups/host_directory.h"
#include "storage/groups/twin_file.h"
#include "storage/on_disk.h"
#include "storage/try.h"

namespace troupe::storage {
namespace {

constexpr char host_record_file[] = "host.record";

// Destroyed from the last member to the first.
struct open_group {
  std::shared_ptr<group_storage> host;
  std::shared_ptr<void> claim;
  std::shared_ptr<log_storage> log;
  std::unique_ptr<snapshot_store> snapshots;
};

class host_storage final : public group_storage, public std::enable_shared_from_this<host_storage> {
 public:
  host_storage(std::shared_ptr<env> files, const std::string& dir)
      : files_(std::move(files)), dir_(dir), catalog_(*files_, catalog_of(dir)) {}

  absl::Status start(const group_storage_options& options) {
    TROUPE_TRY_LET(lock_, claim_host_directory(*files_, options));
    TROUPE_TRY(catalog_.recover());
    TROUPE_TRY_LET(logs_, options.open_log ? make_separate_logs(*files_, options)
                                           : open_journaled_logs(*files_, options));
    return absl::OkStatus();
  }

  absl::StatusOr<std::map<std::string, std::string>> catalog() override { return catalog_.read(); }

  absl::Status put(const std::string& name, std::string_view record) override {
    TROUPE_TRY(check_group_name(name));
    return catalog_.put(name, record);
  }

  absl::StatusOr<std::string> host_record() override {
    auto record = read_twin_file(*files_, dir_, host_record_file);
    if (absl::IsDataLoss(record.status()))
      return absl::DataLossError(absl::StrCat(
          record.status().message(), ". Delete it, and start with the address of the last start"));
    return absl::IsNotFound(record.status()) ? std::string() : std::move(record);
  }

  absl::Status put_host_record(std::string_view record) override {
    return write_twin_file(*files_, dir_, host_record_file, record);
  }

  absl::StatusOr<group_files> open(const std::string& name, uint64_t incarnation) override {
    const auto group = std::make_shared<open_group>();
    group->host = shared_from_this();
    TROUPE_TRY_LET(group->claim, claims_.take(name));
    const auto dir = absl::StrCat(groups_, "/", name);
    TROUPE_TRY_LET(const bool half_erased, is_being_erased(*files_, dir));
    if (half_erased) TROUPE_TRY(erase_claimed(name));
    TROUPE_TRY_LET(group->log, logs_->open(dir, incarnation));
    TROUPE_TRY_LET(group->snapshots, snapshot_store::open(*files_, snapshots_of(dir)));
    return group_files{{group, group->log.get()}, {group, group->snapshots.get()}};
  }

  absl::Status erase(const std::string& name) override {
    TROUPE_TRY_LET(const auto claim, claims_.take(name));
    return erase_claimed(name);
  }

  bool defers_syncs() const override { return logs_->defers_syncs(); }
  absl::Status commit() override { return logs_->commit(); }
  absl::Status probe() override { return logs_->probe(); }
  bool wants_checkpoint() const override { return logs_->wants_checkpoint(); }
  absl::Status checkpoint() override { return logs_->checkpoint(); }
  usage used() const override { return logs_->used(); }

 private:
  absl::Status erase_claimed(const std::string& name) {
    return erase_group(*files_, groups_, name, [&] { return logs_->forget(name); });
  }

  const std::shared_ptr<env> files_;
  const std::string dir_, groups_ = groups_of(dir_);
  std::unique_ptr<dir_lock> lock_;
  group_catalog catalog_;
  group_claims claims_;
  std::unique_ptr<group_logs> logs_;
};

absl::StatusOr<std::shared_ptr<group_storage>> start_host(std::shared_ptr<env> files,
                                                          const group_storage_options& options) {
  auto host = std::make_shared<host_storage>(std::move(files), options.dir);
  TROUPE_TRY(host->start(options));
  return host;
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
  return start_host(make_posix_env(sync), options);
}

}  // namespace troupe::storage
