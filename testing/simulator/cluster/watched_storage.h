// Wraps a node's real storage engine and reports all that it did to the judge. After detach(),
// which is the end of its process, it does and reports nothing.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "storage/log_storage.h"
#include "testing/simulator/cluster/judge.h"

namespace troupe::sim {

class watched_storage final : public storage::log_storage {
 public:
  // Reads the whole log and reports it. Returns an error when the log cannot be read.
  static absl::StatusOr<std::shared_ptr<watched_storage>> open(
      std::shared_ptr<storage::log_storage> watched, node_id node, judge& observer);

  void detach() { detached_ = true; }
  // For a log behind a journal: what it calls durable is so only at the next on_commit().
  void defer_syncs() { defers_ = true; }
  void on_commit();
  // Closes the engine. What it has given to the journal is still reported at the next on_commit().
  void close() { watched_.reset(); }

  uint64_t incarnation() const override { return watched_->incarnation(); }
  vote saved_vote() const override { return watched_->saved_vote(); }
  bool joined() const override { return watched_->joined(); }
  std::optional<storage::lost_entries> lost() const override { return watched_->lost(); }
  absl::StatusOr<std::optional<storage::missing_batches>> restore() override;
  absl::Status keep_aside(std::span<const batch_ptr> batches) override;
  log_tail tail() const override { return watched_->tail(); }
  log_tail purged() const override { return watched_->purged(); }
  uint64_t first() const override { return watched_->first(); }
  void came_behind(uint64_t first) override { watched_->came_behind(first); }
  std::vector<leader_run> runs() const override { return watched_->runs(); }

  absl::Status save_vote(const vote& v) override;
  absl::Status append(std::span<const batch_ptr> batches) override;
  absl::Status sync() override;
  absl::Status truncate_after(log_index last) override;
  absl::Status purge(log_index last) override;
  log_index purge_within(byte_count most, log_index last) const override {
    return watched_->purge_within(most, last);
  }
  absl::StatusOr<bool> remove_purged() override {
    if (detached_) return present();
    return watched_->remove_purged();
  }
  absl::Status reset(const log_tail& to) override;
  absl::Status note_committed(log_index last) override {
    return detached_ ? present() : watched_->note_committed(last);
  }
  log_index committed() const override { return watched_->committed(); }
  absl::Status save_lease(duration lease) override {
    return detached_ ? present() : watched_->save_lease(lease);
  }
  duration saved_lease() const override { return watched_->saved_lease(); }
  absl::Status refuse(std::string_view why) override;
  bool has_room() const override { return watched_->has_room(); }
  absl::Status make_room() override { return watched_->make_room(); }
  absl::Status lend_room() override { return watched_->lend_room(); }
  byte_count reserve_left() const override { return watched_->reserve_left(); }
  byte_count free_space() const override { return watched_->free_space(); }
  absl::StatusOr<std::vector<batch_ptr>> read(log_index from, byte_count most) override;
  absl::StatusOr<std::vector<batch_ptr>> find(const storage::missing_batches& wanted,
                                              byte_count most) override;
  absl::StatusOr<std::vector<batch_ptr>> memberships(log_index from) override;

 private:
  watched_storage(std::shared_ptr<storage::log_storage> watched, node_id node, judge& observer)
      : watched_(std::move(watched)), node_(node), observer_(observer) {}
  absl::Status present() const;
  void when_durable(std::function<void()> report);
  void report_appended(const batch_ptr& b);

  std::shared_ptr<storage::log_storage> watched_;
  node_id node_;
  judge& observer_;
  bool detached_ = false;
  bool defers_ = false;
  bool resetting_ = false;  // the judge has not been told yet
  std::vector<std::function<void()>> deferred_;
};

}  // namespace troupe::sim
