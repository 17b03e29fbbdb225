// Runs the machine's scripts in Lua, with the rights of their users.
#pragma once

#include <memory>

#include "tools/kv/engine/services.h"

namespace troupe::redis {

std::shared_ptr<kv::script_runner> make_lua_runner();

}  // namespace troupe::redis
