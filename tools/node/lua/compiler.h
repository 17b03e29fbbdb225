// Turns the source of a script, with its shebang, into a Lua function.
#pragma once

#include <string>
#include <string_view>

#include "tools/node/lua/sandbox.h"

namespace troupe::lua {

inline constexpr const char* chunk_name = "@user_script";

// Pushes the function, or sets `error` to Redis' text and returns false.
bool compile(lua_State* lua, std::string_view source, std::string& error);

// LuaJIT loads its FFI when it reads a literal such as `1LL`. `compile` refuses such a script, and
// the state must not be used for another.
bool has_loaded_ffi(lua_State* lua);

}  // namespace troupe::lua
