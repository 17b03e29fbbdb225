// Makes the announcement of one pass of the planner. No actor, clock or I/O.
#pragma once

#include "actors/hosts/placement/cluster_reader.h"
#include "actors/hosts/placement/group_records.h"
#include "actors/hosts/placement/move_queue.h"

namespace troupe::planning {

struct pass_result {
  bool is_paused;
  const cluster_reader::reading& seen;
  const plan& next;
  const group_review& groups;
  const move_queue& moves;
  const std::map<std::string, std::string>& failed_jobs;
};

// Without the cluster map.
proto::Announcement announcement_of(const pass_result& pass, instant now);
proto::Announcement::Move to_proto(const replica_move& m);

}  // namespace troupe::planning
