// The keys of a table in an order that depends on them alone. That of lua_next does not: LuaJIT
// hashes a string by a number that it draws at random.
#pragma once

#include "tools/node/lua/sandbox.h"

namespace troupe::lua {

// Pushes a list of the keys of the table at a positive index, and returns their count. Numbers come
// first, then strings by their bytes, then false and true, then the others in no fixed order.
int push_sorted_keys(lua_State* lua, int table);

// Calls `visit` for each entry of that table in that order, with its key and above that its value
// on top of the stack. `visit` may pop them. It must not change the table.
template <class Visit>
void for_each_sorted(lua_State* lua, int table, Visit visit) {
  const int count = push_sorted_keys(lua, table);
  const int keys = lua_gettop(lua);
  for (int i = 1; i <= count; ++i) {
    lua_rawgeti(lua, keys, i);
    lua_pushvalue(lua, -1);
    lua_rawget(lua, table);
    visit();
    lua_settop(lua, keys);
  }
  lua_pop(lua, 1);
}

}  // namespace troupe::lua
