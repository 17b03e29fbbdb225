// Lists what scripts see, and makes it unmodifiable.
#include "tools/node/lua/libraries.h"
#include "tools/node/lua/values.h"

namespace troupe::lua {
namespace {

int refuse_change(lua_State* lua) { fail(lua, "Attempt to modify a readonly table"); }

int refuse_unknown_global(lua_State* lua) {
  fail(lua, "Script attempted to access nonexistent global variable '%s'",
       luaL_checkstring(lua, 2));
}

// Gives the value on top a metatable by which it shows the table at a positive index.
void make_view_of(lua_State* lua, int table) {
  lua_createtable(lua, 0, 3);
  lua_pushvalue(lua, table);
  lua_setfield(lua, -2, "__index");
  lua_pushcfunction(lua, refuse_change);
  lua_setfield(lua, -2, "__newindex");
  lua_pushboolean(lua, 0);
  lua_setfield(lua, -2, "__metatable");
  lua_setmetatable(lua, -2);
}

// Replaces the table on top by a view. That is a userdata, which no raw access can change.
void seal(lua_State* lua) {
  lua_newuserdata(lua, 0);
  make_view_of(lua, lua_gettop(lua) - 1);
  lua_remove(lua, -2);
}

// Pushes a table with the named part of one of LuaJIT's libraries.
void push_part_of(lua_State* lua, lua_CFunction open, const char* library,
                  std::initializer_list<const char*> names) {
  lua_pushcfunction(lua, open);
  lua_call(lua, 0, 0);
  lua_newtable(lua);
  lua_getglobal(lua, library);
  for (const char* name : names) {
    lua_getfield(lua, -1, name);
    lua_setfield(lua, -3, name);
  }
  lua_pop(lua, 1);
}

void publish(lua_State* lua, const char* name) {
  seal(lua);
  lua_setfield(lua, -2, name);
}

void publish_string(lua_State* lua) {
  push_part_of(lua, luaopen_string, "string", {"char", "len", "lower", "rep", "reverse", "upper"});
  add_lua51_string_functions(lua);
  guard_number_lists(lua, {"char"});
  add_format_function(lua);
  add_pattern_functions(lua);
  const int library = lua_gettop(lua);

  lua_pushliteral(lua, "");
  lua_getmetatable(lua, -1);
  lua_pushvalue(lua, library);
  lua_setfield(lua, -2, "__index");
  lua_pushvalue(lua, library);
  seal(lua);
  lua_copy(lua, -1, library);
  wrap_in_table(lua, "__index");
  seal(lua);
  lua_setfield(lua, -2, "__metatable");
  lua_settop(lua, library);
  lua_setfield(lua, -2, "string");
}

void publish_standard_libraries(lua_State* lua, call_state& call) {
  publish_string(lua);
  push_part_of(lua, luaopen_table, "table",
               {"concat", "foreach", "foreachi", "getn", "maxn", "remove", "sort"});
  add_table_functions(lua);
  publish(lua, "table");
  push_part_of(lua, luaopen_math, "math",
               {"abs", "acos",  "asin", "atan",  "atan2", "ceil",  "cos",   "cosh", "deg",
                "exp", "floor", "fmod", "frexp", "huge",  "ldexp", "log10", "modf", "pi",
                "pow", "rad",   "sin",  "sinh",  "sqrt",  "tan",   "tanh"});
  lua_getfield(lua, -1, "fmod");
  lua_setfield(lua, -2, "mod");
  add_lua51_math_functions(lua);
  add_random_functions(lua, call);
  publish(lua, "math");
  push_part_of(lua, luaopen_bit, "bit",
               {"arshift", "band", "bnot", "bor", "bswap", "bxor", "lshift", "rol", "ror", "rshift",
                "tobit", "tohex"});
  guard_number_lists(lua, {"band", "bor", "bxor"});
  publish(lua, "bit");
}

void publish_redis_libraries(lua_State* lua, call_state& call) {
  lua_newtable(lua);
  add_redis_functions(lua, call);
  publish(lua, "redis");
  lua_newtable(lua);
  add_json_functions(lua);
  publish(lua, "cjson");
  lua_newtable(lua);
  add_msgpack_functions(lua);
  publish(lua, "cmsgpack");
  lua_newtable(lua);
  add_struct_functions(lua);
  publish(lua, "struct");
}

}  // namespace

void push_globals(lua_State* lua, call_state& call) {
  push_part_of(lua, luaopen_base, "_G",
               {"_VERSION", "assert", "error", "getmetatable", "ipairs", "next", "rawequal",
                "rawget", "rawset", "select", "setmetatable", "tostring", "type", "unpack"});
  const int globals = lua_gettop(lua);
  add_base_functions(lua);
  add_lua51_base_functions(lua);
  add_pairs_function(lua);
  publish_standard_libraries(lua, call);
  publish_redis_libraries(lua, call);
  lua_pushvalue(lua, globals);
  publish(lua, "_G");
  lua_pushcfunction(lua, refuse_unknown_global);
  wrap_in_table(lua, "__index");
  lua_setmetatable(lua, globals);

  // An environment must be a table. This one stays empty, since no script can get hold of it.
  lua_newtable(lua);
  make_view_of(lua, globals);
  lua_replace(lua, LUA_GLOBALSINDEX);
}

}  // namespace troupe::lua
