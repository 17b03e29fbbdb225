// Starts replicas again that have failed, as a service manager does with a node: after a pause that
// grows with each failure. It gives up when a start fails for a reason that is final
// (storage/env/errors.h), or when the cluster refuses the program. A replica that the program has
// stopped stays stopped. The files of one that has ended are deleted in the same way, if they were
// still in use at first.
//
// Part of the registry actor.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <string>

#include "actors/core/backoff.h"
#include "actors/hosts/catalog_sync.h"

namespace troupe {

class replica_restarts {
 public:
  static constexpr duration min_pause = std::chrono::seconds(1);
  static constexpr duration max_pause = std::chrono::seconds(30);

  replica_restarts(registry_actor::pointer self, replica_set& replicas)
      : self_(self), replicas_(replicas) {}

  // Call it whenever the set may have changed.
  void watch();
  // An actor that it monitors has exited.
  void on_down(const caf::actor_addr& server);
  void on_tick(const tick& t);

 private:
  struct failures {
    core::backoff pause{min_pause, max_pause};
    instant last;
    std::optional<instant> restart_at;
  };

  void on_failure(const std::string& name);
  instant now() const { return self_->clock().now(); }

  registry_actor::pointer self_;
  replica_set& replicas_;
  std::map<caf::actor_addr, std::string> servers_;
  std::map<std::string, failures> failed_;
  alarm next_;
};

}  // namespace troupe
