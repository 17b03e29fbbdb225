// CAF connects only to a process that shares one of its `middleman.app-identifiers`. They keep
// programs apart, while ctl is for any program, so it takes those of the port that it is sent to.
#pragma once

#include <string>
#include <vector>

#include "actors/network/encryption.h"
#include "caf/fwd.hpp"
#include "proto/ids.h"

namespace troupe::tools {

// Changes nothing unless one of the addresses sends CAF's handshake.
void adopt_app_identifiers(caf::actor_system_config& config,
                           const std::vector<std::string>& addresses, const security& tls,
                           duration timeout);

}  // namespace troupe::tools
