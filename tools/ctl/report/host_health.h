// What `ctl health` concludes from the lists of all hosts of groups.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "actors/hosts/host_survey.h"
#include "tools/ctl/report/health.h"

namespace troupe::tools {

struct all_groups {
  host_addresses known;
  host_survey hosts;  // without their replicas
  std::map<std::string, host_survey> groups;
};

// `all` has each host's list of all its replicas. `names` are further groups that exist.
all_groups by_group(host_addresses known, host_survey all, const std::vector<std::string>& names);

health assess(const all_groups& s);

}  // namespace troupe::tools
