// Wraps one replica of a program's machine, and compares all that it does with the other replicas.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/machine.h"

namespace troupe::sim {

// What the first replica that reached each index had there.
class replica_history {
 public:
  struct observation {
    node_id by;
    std::optional<std::string> result;  // of a command
    std::optional<state_digest> digest;
    std::optional<frames> answers;
  };

  // `how` the replica got there.
  void compare(log_index at, observation seen, std::string_view how);
  void fail(const std::string& why);
  // Empty while all replicas agree.
  const std::string& failure() const { return failure_; }

 private:
  std::map<log_index, observation> first_;
  std::string failure_;
};

class compared_machine final : public machine {
 public:
  // Before each command, so that the simulation's own machine passes it on.
  static constexpr std::string_view prefix = "command:";

  compared_machine(std::shared_ptr<machine> inner, node_id id, std::vector<std::string> queries,
                   std::shared_ptr<replica_history> history)
      : inner_(std::move(inner)),
        id_(id),
        queries_(std::move(queries)),
        history_(std::move(history)) {}

  void apply(log_index first, frames_view commands, frames& results) override;
  void skip(log_index last) override;
  absl::Status restore(snapshot_source& from) override;
  std::unique_ptr<snapshot_source> begin_snapshot() override;
  std::unique_ptr<digest_source> begin_digest() override;

  void query(std::string_view question, frames& results) override {
    inner_->query(question, results);
  }
  version_range supported_versions() const override { return inner_->supported_versions(); }
  machine_version oldest_served_version() const override { return inner_->oldest_served_version(); }
  void set_version(machine_version now) override { inner_->set_version(now); }
  void migrate(machine_version to) override { inner_->migrate(to); }
  void set_membership(const log_id& at, const core::membership& members) override {
    inner_->set_membership(at, members);
  }
  void set_time(log_time now) override { inner_->set_time(now); }
  // replica_history compares each result, and can tell more about a difference than a node.
  std::optional<uint64_t> take_checksum() override { return 0; }
  log_time due() const override { return inner_->due(); }

 private:
  void apply_run(log_index first, frames_view commands, frames& results);
  void finish_late_digest();
  void observe(log_index at, std::optional<std::string> result, std::string_view how);
  std::optional<state_digest> digest_now();

  std::shared_ptr<machine> inner_;
  node_id id_;
  std::vector<std::string> queries_;
  std::shared_ptr<replica_history> history_;
  // Begun at an earlier entry, to show that later ones do not get into it.
  std::unique_ptr<digest_source> late_digest_;
  log_index late_digest_at_;
  std::weak_ptr<void> snapshot_;  // lives as long as the node reads one
};

}  // namespace troupe::sim
