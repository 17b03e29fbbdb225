#include "tools/node/lua/key_order.h"

#include <memory>
#include <span>
#include <tuple>

#include "tools/node/lua/libraries.h"
#include "tools/node/lua/values.h"

namespace troupe::lua {
namespace {

struct sort_key {
  int rank = 0;   // of its type
  int index = 0;  // in the unsorted list
  double number = 0;
  std::string_view text;
};

// Of the value on top.
sort_key sort_key_of(lua_State* lua, int index) {
  switch (lua_type(lua, -1)) {
    case LUA_TNUMBER:
      return {.rank = 0, .index = index, .number = lua_tonumber(lua, -1)};
    case LUA_TSTRING:
      return {.rank = 1, .index = index, .text = text_at(lua, -1)};
    case LUA_TBOOLEAN:
      return {.rank = 2 + lua_toboolean(lua, -1), .index = index};
    default:
      return {.rank = 4, .index = index};
  }
}

// Its upvalues are the table, its sorted keys, and how many of them were used. As in Lua, a loop
// may change or remove entries, and does not see those that it has removed.
int next_sorted(lua_State* lua) {
  sandbox& box = sandbox::of(lua);
  for (auto used = static_cast<int>(lua_tointeger(lua, lua_upvalueindex(3)));; lua_pop(lua, 2)) {
    box.spend(16);
    lua_rawgeti(lua, lua_upvalueindex(2), ++used);
    if (lua_isnil(lua, -1)) return 1;
    lua_pushvalue(lua, -1);
    lua_rawget(lua, lua_upvalueindex(1));
    if (lua_isnil(lua, -1)) continue;
    lua_pushinteger(lua, used);
    lua_replace(lua, lua_upvalueindex(3));
    return 2;
  }
}

int sorted_pairs(lua_State* lua) {
  luaL_checktype(lua, 1, LUA_TTABLE);
  lua_settop(lua, 1);
  lua_pushvalue(lua, 1);
  push_sorted_keys(lua, 1);
  lua_pushinteger(lua, 0);
  lua_pushcclosure(lua, next_sorted, 3);
  lua_insert(lua, 1);
  lua_pushnil(lua);
  return 3;
}

}  // namespace

int push_sorted_keys(lua_State* lua, int table) {
  sandbox& box = sandbox::of(lua);
  // This list keeps the strings alive, also those of a weak table.
  lua_createtable(lua, 8, 0);
  const int unsorted = lua_gettop(lua);
  int count = 0;
  for (lua_pushnil(lua); lua_next(lua, table) != 0; lua_rawseti(lua, unsorted, ++count))
    lua_copy(lua, -2, -1);
  // An emptied table keeps its size, so the count does not tell how long this took.
  box.check_time();
  if (count < 2) return count;

  const std::span keys(static_cast<sort_key*>(lua_newuserdata(lua, count * sizeof(sort_key))),
                       count);
  for (int i = 1; i <= count; ++i, lua_pop(lua, 1)) {
    lua_rawgeti(lua, unsorted, i);
    std::construct_at(&keys[i - 1], sort_key_of(lua, i));
  }
  const auto is_before = [&box](const sort_key& a, const sort_key& b) {
    box.spend(16 + std::min(a.text.size(), b.text.size()));
    return std::tie(a.rank, a.number, a.text) < std::tie(b.rank, b.number, b.text);
  };
  if (std::ranges::is_sorted(keys, is_before)) {
    lua_pop(lua, 1);
    return count;
  }
  std::ranges::sort(keys, is_before);
  lua_createtable(lua, count, 0);
  for (int i = 1; i <= count; ++i) {
    lua_rawgeti(lua, unsorted, keys[i - 1].index);
    lua_rawseti(lua, -2, i);
  }
  lua_replace(lua, unsorted);
  lua_settop(lua, unsorted);
  return count;
}

void add_pairs_function(lua_State* lua) { set_functions(lua, {{"pairs", sorted_pairs}}); }

}  // namespace troupe::lua
