// A survey of all groups of all hosts.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "actors/hosts/group_admin.h"

namespace troupe {

struct all_groups {
  host_addresses known;
  host_survey hosts;  // without their replicas
  std::map<std::string, host_survey> groups;
};

// `all` has each host's list of all its replicas. `names` are further groups that exist.
all_groups by_group(host_addresses known, host_survey all, const std::vector<std::string>& names);

all_groups survey_all(group_admin admin);

// Empty if each group in which that host votes keeps its quorum without it.
std::string why_needed(const all_groups& s, node_id host);

// Whether all hosts have answered that any of them reaches. One that has not is busy, or cut off
// from the host that has asked.
bool is_complete(const all_groups& s);

// The groups that serve at no host. None if the survey is incomplete, or if no group of the program
// serves at all: the host that has asked is of no use then, and may be cut off from the leaders.
std::set<std::string> groups_down_everywhere(const all_groups& s);

}  // namespace troupe
