// The planner's announcement for people and scripts: `ctl hosts` and the status page show this.
#pragma once

#include <string>

#include "actors/operations/status/json_text.h"
#include "troupe/proto/host.pb.h"

namespace troupe::planning {

// Whether the planner has missed several of its passes, which are rarer with more replicas.
bool is_outdated(const proto::Announcement& last);
std::string text_of(const proto::Announcement::Move& m);
std::string text_of(const proto::Announcement::Obstacle& stuck);
nlohmann::json json_of(const proto::Announcement& last);

}  // namespace troupe::planning
