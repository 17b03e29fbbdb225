// Wraps a host's real storage, and tells the simulation of its records, logs and commits.
#pragma once

#include <functional>
#include <memory>
#include <utility>

#include "storage/groups/group_storage.h"
#include "storage/try.h"

namespace troupe::sim {

class watched_groups final : public storage::group_storage {
 public:
  struct events {
    std::function<void(std::string_view record)> recorded;  // called once a record is durable
    // Called when a group's files have been opened. The callback may replace the log in them.
    std::function<absl::Status(const std::string& name, storage::group_files&)> opened;
    std::function<void(const absl::Status&)> committed;
  };

  watched_groups(std::shared_ptr<group_storage> watched, events on)
      : watched_(std::move(watched)), on_(std::move(on)) {}

  absl::StatusOr<std::map<std::string, std::string>> catalog() override {
    TROUPE_TRY_LET(auto records, watched_->catalog());
    for (const auto& [name, record] : records) on_.recorded(record);
    return records;
  }
  absl::Status put(const std::string& name, std::string_view record) override {
    TROUPE_TRY(watched_->put(name, record));
    on_.recorded(record);
    return absl::OkStatus();
  }
  absl::StatusOr<storage::group_files> open(const std::string& name,
                                            uint64_t incarnation) override {
    TROUPE_TRY_LET(auto files, watched_->open(name, incarnation));
    TROUPE_TRY(on_.opened(name, files));
    return files;
  }
  absl::Status commit() override { return reported(watched_->commit()); }
  absl::Status probe() override { return reported(watched_->probe()); }

  absl::StatusOr<std::string> host_record() override { return watched_->host_record(); }
  absl::Status put_host_record(std::string_view record) override {
    return watched_->put_host_record(record);
  }
  absl::Status erase(const std::string& name) override { return watched_->erase(name); }
  bool defers_syncs() const override { return watched_->defers_syncs(); }
  bool wants_checkpoint() const override { return watched_->wants_checkpoint(); }
  absl::Status checkpoint() override { return watched_->checkpoint(); }
  absl::StatusOr<bool> wipe_journal() override { return watched_->wipe_journal(); }
  usage used() const override { return watched_->used(); }

 private:
  absl::Status reported(absl::Status status) const {
    on_.committed(status);
    return status;
  }

  const std::shared_ptr<group_storage> watched_;
  const events on_;
};

}  // namespace troupe::sim
