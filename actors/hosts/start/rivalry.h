// Which of two clusters with the same `join` is ready. No actor, clock or I/O.
//
// One name must not lead clients to two sets of data. The older cluster has precedence, since the
// younger was founded by hosts that could not see it. A restored or recovered cluster counts as the
// oldest, so hosts that return from before do not take it out of service. Among clusters of one
// age, one with a planner has precedence, and then the one with the greater id.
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
  // The host then yields until its restart. Otherwise it would take over the clients whenever the
  // older cluster is down.
  bool has_met_older_ = false;
};

}  // namespace troupe
