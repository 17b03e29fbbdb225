// A command as MONITOR shows it.
#pragma once

#include <string>

#include "tools/node/gateway/commands/translate.h"

namespace troupe::redis {

// Empty for commands of admins. Passwords are left out.
std::string monitor_line(const client& who, words command);

}  // namespace troupe::redis
