// What a script can call.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include "tools/node/lua/interpreter.h"
#include "tools/node/lua/sandbox.h"

namespace troupe::lua {

// All that library functions remember during a call.
struct call_state {
  const command_handler* handler = nullptr;
  int protocol = 2;  // of redis.setresp
  uint64_t random = 0;
  // These are here because they cannot be on the stack (sandbox.h).
  std::vector<std::string_view> words;
  std::string text;
};

// Makes the globals of a new state, and the environment of all that is compiled afterwards. Pushes
// the table behind that environment, which only the host can reach.
void push_globals(lua_State* lua, call_state& call);

void seed_random(call_state& call, uint64_t seed);

// Each adds its functions to the table on top.
void add_base_functions(lua_State* lua);
void add_pairs_function(lua_State* lua);
void add_lua51_base_functions(lua_State* lua);
void add_lua51_string_functions(lua_State* lua);
void add_lua51_math_functions(lua_State* lua);
void add_table_functions(lua_State* lua);
void add_random_functions(lua_State* lua, call_state& call);
void add_format_function(lua_State* lua);
void add_pattern_functions(lua_State* lua);
void add_redis_functions(lua_State* lua, call_state& call);
void add_json_functions(lua_State* lua);
void add_msgpack_functions(lua_State* lua);
void add_struct_functions(lua_State* lua);

// Puts functions of the table on top under the time limit that take any count of numbers. Each of
// those could be a long string.
void guard_number_lists(lua_State* lua, std::initializer_list<const char*> names);

}  // namespace troupe::lua
