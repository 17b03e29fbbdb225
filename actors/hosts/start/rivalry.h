// Which of two clusters with the same `join` is ready. No actor, clock or I/O.
//
// One name must not lead clients to two sets of data. A cluster with a planner has precedence, so a
// stray host takes no cluster out of service. Next comes the older cluster, since the younger was
// founded by hosts that could not see it, and then the greater id. A restored or recovered cluster
// counts as the oldest.
#pragma once

#include <span>
#include <string>

#include "troupe/proto/host.pb.h"

namespace troupe {

class rivalry {
 public:
  struct rival {
    std::string address;
    uint64_t cluster_map_id = 0;
    proto::Standing standing;
  };

  rivalry(const std::string& join, uint64_t founded_at);

  // What the host tells its rivals. It yields until its first scan.
  const proto::Standing& standing() const { return standing_; }
  // `rivals` are the hosts of other clusters that a scan of `join` has found.
  void on_scan(uint64_t own_id, bool hears_planner, std::span<const rival> rivals);

 private:
  proto::Standing standing_;
  // A host that has met an older cluster with a planner yields until its restart. Otherwise it
  // would take over the clients whenever that cluster is down.
  bool has_met_older_ = false;
};

}  // namespace troupe
