// A host with a tiny journal on a disk in memory, and logs that commit by themselves. For tests.
#pragma once

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "storage/env/memory_env.h"
#include "storage/groups/group_storage.h"
#include "storage/try.h"

namespace troupe::storage {

// The ring wraps after a few dozen commits, and most batches take several records.
inline group_storage_options tiny_host() {
  group_storage_options options;
  options.dir = "host";
  options.host = node_id(1);
  options.salt = 4711;
  options.journal = KiB(32);
  options.segment = KiB(8);
  options.page = 512;
  return options;
}

// Keeps the contract of log_storage.h: commits wherever that promises durability.
class committing_log final : public log_storage {
 public:
  static absl::StatusOr<std::shared_ptr<log_storage>> open(std::shared_ptr<group_storage> host,
                                                           const std::string& name,
                                                           uint64_t incarnation = 77) {
    TROUPE_TRY_LET(auto files, host->open(name, incarnation));
    return std::make_shared<committing_log>(std::move(host), std::move(files.log));
  }
  committing_log(std::shared_ptr<group_storage> host, std::shared_ptr<log_storage> log)
      : host_(std::move(host)), log_(std::move(log)) {}

  absl::Status save_vote(const vote& v) override { return committed(log_->save_vote(v)); }
  absl::Status save_lease(duration lease) override { return committed(log_->save_lease(lease)); }
  absl::Status sync() override { return committed(log_->sync()); }
  absl::Status reset(const log_tail& to) override { return committed(log_->reset(to)); }

  uint64_t incarnation() const override { return log_->incarnation(); }
  vote saved_vote() const override { return log_->saved_vote(); }
  bool joined() const override { return log_->joined(); }
  log_tail tail() const override { return log_->tail(); }
  log_tail purged() const override { return log_->purged(); }
  std::vector<leader_run> runs() const override { return log_->runs(); }
  absl::Status append(std::span<const batch_ptr> batches) override { return log_->append(batches); }
  absl::Status truncate_after(log_index last) override { return log_->truncate_after(last); }
  absl::Status purge(log_index last) override { return log_->purge(last); }
  absl::StatusOr<bool> remove_purged() override { return log_->remove_purged(); }
  absl::Status note_committed(log_index last) override { return log_->note_committed(last); }
  log_index committed() const override { return log_->committed(); }
  duration saved_lease() const override { return log_->saved_lease(); }
  absl::StatusOr<bool> scrub(byte_count most) override { return log_->scrub(most); }
  bool has_room() const override { return log_->has_room(); }
  absl::Status make_room() override { return log_->make_room(); }
  absl::StatusOr<std::vector<batch_ptr>> read(log_index from, byte_count most) override {
    return log_->read(from, most);
  }

 private:
  // A power cut must never look like corruption, which opening would cut off.
  absl::Status committed(const absl::Status& written) {
    TROUPE_TRY(written);
    if (const auto lost = log_->lost()) return absl::DataLossError(lost->where);
    return host_->commit();
  }

  const std::shared_ptr<group_storage> host_;
  const std::shared_ptr<log_storage> log_;
};

}  // namespace troupe::storage
