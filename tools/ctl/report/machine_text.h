// What ctl prints about the members' state machines: their versions and digests.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "actors/protocol/messages/messages.h"

namespace troupe::tools {

// Nothing for a member that does not answer.
using member_statuses = std::map<node_id, std::optional<status>>;

struct printout {
  std::string text, json;
};

// "runs version 1, supports versions 0 to 2"
std::string version_text(const machine_status& m);
printout describe_versions(const member_statuses& members);
// The highest cluster version in the memberships of those that have answered.
cluster_version recorded_version(const member_statuses& members);
// Empty unless a member supports a later cluster version than the cluster has. Names the members
// that hold it back.
std::string pending_rise_text(const member_statuses& members);
// The newest version that all members support; 0 if one does not answer.
machine_version common_version(const member_statuses& members);

struct check_result {
  enum class level { equal, incomplete, different };
  level is = level::equal;
  printout shown;
};
// Compares the digests of the entry `at`.
check_result assess_digests(const member_statuses& members, const std::set<node_id>& voters,
                            log_index at);

}  // namespace troupe::tools
