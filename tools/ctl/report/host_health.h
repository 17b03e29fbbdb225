// What `ctl health` concludes from the lists of all hosts of groups.
#pragma once

#include "actors/hosts/all_groups.h"
#include "tools/ctl/report/health.h"

namespace troupe::tools {

// Adds the shards that the hosts' programs need, since they may not have been created yet.
all_groups with_all_shards(all_groups s);

// `cluster_map` is null unless the hosts manage themselves.
health assess(const all_groups& s, const proto::ClusterMap* cluster_map);

}  // namespace troupe::tools
