// Converts between Redis' replies and Lua's values.
#pragma once

#include <string>
#include <string_view>

#include "tools/node/lua/sandbox.h"

namespace troupe::lua {

// Takes one reply in RESP2 or RESP3, without marks, off `rest` and pushes its value.
void push_reply(lua_State* lua, std::string_view& rest);

// Appends the value on top in the marked form, and pops it. Runs no code of the script. `protocol`
// is the one that the script has chosen.
void pop_reply(lua_State* lua, int protocol, std::string& out);

}  // namespace troupe::lua
