// What `ctl health` concludes from the lists of all hosts of groups.
#pragma once

#include "actors/hosts/all_groups.h"
#include "tools/ctl/report/health.h"

namespace troupe::tools {

health assess(const all_groups& s);

}  // namespace troupe::tools
