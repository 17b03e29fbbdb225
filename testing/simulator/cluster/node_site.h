// A site that runs a plain node: the real actors on the real storage engine.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "testing/simulator/cluster/site.h"

namespace troupe::sim {

class node_site final : public site {
 public:
  using site::site;

  // Actors that have not ended yet hold the lock of the directory.
  bool is_gone() const override { return !is_up() && log_.expired() && snapshots_.expired(); }
  std::string dir_of(const group& /*g*/) const override { return dir(); }

 private:
  absl::Status launch() override;
  void stop() override;
  bool after_step(caf::actor_id ran, std::string_view name) override;
  bool syncs_next(caf::scheduled_actor& disk_actor) const override;
  void on_wiped() override;

  std::weak_ptr<watched_storage> log_;
  std::weak_ptr<storage::snapshot_store> snapshots_;
  std::unique_ptr<storage::memory_env> abandoned_disk_;
};

}  // namespace troupe::sim
