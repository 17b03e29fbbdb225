// Turns a survey of all hosts into what the planner needs. It remembers since when replicas fail.
// It has no clock or I/O.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "actors/hosts/host_survey.h"
#include "actors/hosts/placement/planner.h"

namespace troupe::planning {

class cluster_reader {
 public:
  struct sources {
    const host_survey& survey;  // with each host's list of all its replicas
    const host_addresses& known;
    const proto::ClusterMap& cluster_map;
    // For how long this host has not heard from another.
    std::function<duration(node_id)> silence;
  };
  struct reading {
    cluster_state cluster;
    std::map<node_id, proto::Announcement::Host> counts;  // of each host
  };

  explicit cluster_reader(duration replace_after) : replace_after_(replace_after) {}

  reading read(const sources& from, instant now);

 private:
  using replicas = std::map<node_id, const replica_info*>;
  struct observation {
    bool runs = false, has_vanished = false;
  };
  struct failure {
    instant since;
    observation last = {};
  };
  using failures = std::map<std::pair<std::string, node_id>, failure>;

  host_state read_host(node_id id, const sources& from, const host_ids& reached) const;
  void note_member(group_state& g, node_id id, observation seen, instant now,
                   const failures& before);

  const duration replace_after_;
  failures failures_;
};

// What the cluster map lacks, and which of its hosts are dead and empty. Nothing if it is up to
// date.
std::optional<proto::ClusterMapCommand::Update> changes_to(const proto::ClusterMap& cluster_map,
                                                           const cluster_reader::reading& now);

}  // namespace troupe::planning
