// Which role each request to a host needs (network/peer_role.h).
#pragma once

#include <memory>

#include "actors/hosts/replica_set.h"
#include "actors/network/peer_role.h"

namespace troupe {

// `replicas` may be empty or expire.
access_rules access_rules_of_host(const std::weak_ptr<const replica_set>& replicas);

}  // namespace troupe
