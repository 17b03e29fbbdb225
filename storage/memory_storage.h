// A vote and a log in memory, for tests and benchmarks. Appending keeps the shared batch, sync() is
// free, and everything is gone with the object. Purge to bound its memory.
//
// Behaves as log_storage.h says, like durable_storage; only violated preconditions are errors.
#pragma once

#include <deque>

#include "leader_runs.h"
#include "log_storage.h"

namespace troupe::storage {

class memory_storage final : public log_storage {
 public:
  explicit memory_storage(uint64_t incarnation = 0) : incarnation_(incarnation) {}

  uint64_t incarnation() const override { return incarnation_; }
  vote saved_vote() const override { return vote_; }
  bool joined() const override { return joined_; }
  log_tail tail() const override { return tail_; }
  log_tail purged() const override { return purged_; }
  std::vector<leader_run> runs() const override { return runs_.all(); }

  absl::Status save_vote(const vote& v) override;
  absl::Status append(std::span<const batch_ptr> batches) override;
  absl::Status sync() override { return absl::OkStatus(); }
  absl::Status truncate_after(log_index last) override;
  absl::Status purge(log_index last) override;
  absl::Status reset(const log_tail& to) override;

  absl::Status note_committed(log_index last) override {
    committed_ = last;
    return absl::OkStatus();
  }
  log_index committed() const override { return committed_; }
  absl::Status save_lease(duration lease) override {
    lease_ = lease;
    return absl::OkStatus();
  }
  duration saved_lease() const override { return lease_; }

  bool has_room() const override { return true; }
  absl::Status make_room() override { return absl::OkStatus(); }
  absl::StatusOr<std::vector<batch_ptr>> read(log_index from, byte_count most) override;

 private:
  uint64_t incarnation_;
  vote vote_;
  bool joined_ = false;
  std::deque<batch_ptr> batches_;
  leader_runs runs_;
  log_tail tail_;
  log_tail purged_;
  log_index committed_;
  duration lease_{0};
};

}  // namespace troupe::storage
