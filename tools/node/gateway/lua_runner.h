// Runs the machine's scripts in Lua, with the rights of their users.
#pragma once

#include <chrono>
#include <memory>

#include "tools/node/kv/engine/services.h"

namespace troupe::redis {

inline constexpr std::chrono::milliseconds default_script_timeout = std::chrono::seconds(5);

std::shared_ptr<kv::script_runner> make_lua_runner(
    std::chrono::milliseconds time_limit = default_script_timeout);

}  // namespace troupe::redis
