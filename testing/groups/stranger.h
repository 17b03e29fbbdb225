// An empty, managed host of another cluster, on the machine of a host that the simulated cluster
// still dials.
#pragma once

#include <memory>
#include <optional>

#include "actors/group_host.h"
#include "testing/simulator/cluster/cluster.h"

namespace troupe::sim {

class virtual_threads;

class stranger {
 public:
  // The site of `id` must be switched off. The host either waits for founders that never come, or
  // is told to found a cluster alone.
  stranger(cluster& all, node_id id);
  ~stranger();
  stranger(const stranger&) = delete;
  stranger& operator=(const stranger&) = delete;

  // Complains if it has taken that cluster's id, knows one of its hosts, or has one of its groups.
  void check(uint64_t cluster_map_id) const;

 private:
  cluster& cluster_;
  const node_id id_;
  const std::shared_ptr<virtual_threads> threads_;
  std::optional<group_host> host_;
};

}  // namespace troupe::sim
