// What `ctl health` concludes from the lists of all hosts of groups.
#pragma once

#include "actors/hosts/all_groups.h"
#include "tools/ctl/report/health.h"

namespace troupe::tools {

// `cluster_map` is null unless the hosts manage themselves.
health assess(const all_groups& s, const proto::ClusterMap* cluster_map);

}  // namespace troupe::tools
