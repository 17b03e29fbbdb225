// Runs the machine's scripts in Lua, with the rights of their users.
#pragma once

#include <chrono>
#include <memory>

#include "tools/kv/engine/services.h"

namespace troupe::redis {

std::shared_ptr<kv::script_runner> make_lua_runner(
    std::chrono::milliseconds time_limit = std::chrono::seconds(1));

}  // namespace troupe::redis
