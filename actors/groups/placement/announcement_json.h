// The planner's announcement for people and scripts: `ctl hosts` and the status page show this.
#pragma once

#include "actors/status/json_text.h"
#include "troupe/proto/host.pb.h"

namespace troupe::planning {

nlohmann::json json_of(const proto::Announcement& last);

}  // namespace troupe::planning
