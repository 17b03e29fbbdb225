// Adds the public messages of a program to the API port.
#pragma once

#include <functional>
#include <string>

#include "actors/group_host.h"
#include "actors/operations/api/api_port.h"
#include "actors/programs/api/http_waiter.h"
#include "actors/programs/api/other_programs.h"

namespace troupe {

struct api_routing {
  std::string kind = {};  // of the groups, for their paths; empty for keyed types and a plain node
  std::string key_name = {};  // as in api_operation
  // All threads of the port call it.
  std::function<absl::StatusOr<api_target>(const std::string& key)> find;
  api_refuser refuse;
};

absl::Status add_public_messages(const actor_description& program, api_routing routing,
                                 api_port& to);

// The same for all groups of a kind, with their names as keys.
absl::Status add_public_messages_of_groups(const actor_description& program, const group_host& host,
                                           const std::string& kind, api_port& to);

// For a front that follows a group's replicas, and exits with the host.
front::options front_options_for(const group_host& host, const std::string& group,
                                 duration timeout);

}  // namespace troupe
