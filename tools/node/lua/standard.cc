// Replaces the standard functions that could escape a limit or keep state between calls.
#include <cmath>

#include "tools/node/lua/libraries.h"
#include "tools/node/lua/values.h"

namespace troupe::lua {
namespace {

// Calls the function below the arguments on top, and says whether it succeeded.
bool try_call(lua_State* lua, int arguments, int results) {
  sandbox& box = sandbox::of(lua);
  box.check_time();
  box.check_depth();
  const int status = lua_pcall(lua, arguments, results, 0);
  box.check_status(status);
  return status == 0;
}

int with_verdict(lua_State* lua, bool succeeded, int slot) {
  lua_pushboolean(lua, succeeded ? 1 : 0);
  lua_replace(lua, slot);
  return lua_gettop(lua) - slot + 1;
}

// As in Redis, an error reply is caught as its text.
int protected_call(lua_State* lua) {
  luaL_checkany(lua, 1);
  lua_pushboolean(lua, 1);
  lua_insert(lua, 1);
  if (try_call(lua, lua_gettop(lua) - 2, LUA_MULTRET)) return lua_gettop(lua);
  if (lua_istable(lua, 2)) lua_remove(lua, push_field(lua, 2, "err") == LUA_TSTRING ? 2 : 3);
  return with_verdict(lua, false, 1);
}

// The handler runs after the stack is unwound, as ordinary code. Without `debug` it cannot tell.
int handled_call(lua_State* lua) {
  luaL_checkany(lua, 2);
  lua_settop(lua, 2);
  lua_pushvalue(lua, 1);
  const bool succeeded = try_call(lua, 0, LUA_MULTRET);
  if (succeeded) {
    lua_remove(lua, 2);
  } else if (!try_call(lua, 1, 1)) {
    lua_pushliteral(lua, "error in error handling");
    lua_replace(lua, 2);
  }
  return with_verdict(lua, succeeded, 1);
}

// LuaJIT's jumps to __tostring, which can be `tostring` again: a loop without any instruction.
int to_string(lua_State* lua) {
  luaL_checkany(lua, 1);
  lua_settop(lua, 1);
  sandbox::of(lua).check_depth();
  if (lua_isstring(lua, 1) != 0) {
    text_at(lua, 1);
  } else if (luaL_callmeta(lua, 1, "__tostring") == 0) {
    lua_pushvalue(lua, lua_upvalueindex(1));
    lua_insert(lua, 1);
    lua_call(lua, 1, 1);
  }
  return 1;
}

// The collector's settings would outlive the call, so they are ignored.
int control_collector(lua_State* lua) {
  static constexpr std::array<const char*, 8> options = {
      "collect", "step", "count", "stop", "restart", "setpause", "setstepmul", nullptr};
  const std::string_view option = options.at(luaL_checkoption(lua, 1, "collect", options.data()));
  sandbox& box = sandbox::of(lua);
  if (option == "collect" || option == "step") box.collect_garbage();
  if (option == "step")
    lua_pushboolean(lua, 1);
  else
    lua_pushnumber(lua, option == "count" ? static_cast<double>(box.grown()) / 1024 : 0);
  return 1;
}

// A far position, or a sparse table with a huge length, means billions of moves.
int insert_element(lua_State* lua) {
  luaL_checktype(lua, 1, LUA_TTABLE);
  const int arguments = lua_gettop(lua);
  if (arguments != 2 && arguments != 3) fail(lua, "wrong number of arguments to 'insert'");
  const size_t length = lua_objlen(lua, 1);
  if (length >= std::numeric_limits<int>::max()) fail(lua, "table overflow");
  int hole = static_cast<int>(length) + 1;
  const int position = arguments == 3 ? luaL_checkint(lua, 2) : hole;
  for (sandbox& box = sandbox::of(lua); hole > position; --hole) {
    box.spend(16);
    lua_rawgeti(lua, 1, hole - 1);
    lua_rawseti(lua, 1, hole);
  }
  lua_rawseti(lua, 1, position);
  return 0;
}

int compare_in_time(lua_State* lua) {
  sandbox& box = sandbox::of(lua);
  box.check_time();
  box.check_depth();
  if (lua_isnil(lua, lua_upvalueindex(1))) {
    lua_pushboolean(lua, lua_lessthan(lua, 1, 2));
  } else {
    lua_pushvalue(lua, lua_upvalueindex(1));
    lua_insert(lua, 1);
    lua_call(lua, 2, 1);
  }
  return 1;
}

// In the frame of its guard, so that its errors have the script's position. Only for functions that
// LuaJIT implements in C.
int run_in_time(lua_State* lua) {
  sandbox::of(lua).check_time();
  return lua_tocfunction(lua, lua_upvalueindex(1))(lua);
}

int sort_in_time(lua_State* lua) {
  lua_settop(lua, 2);
  if (!lua_isnil(lua, 2)) luaL_checktype(lua, 2, LUA_TFUNCTION);
  lua_pushcclosure(lua, compare_in_time, 1);
  return run_in_time(lua);
}

int convert_numbers_first(lua_State* lua) {
  const int arguments = lua_gettop(lua);
  for (int i = 1; i <= arguments; ++i) {
    if (lua_type(lua, i) == LUA_TNUMBER) continue;
    lua_pushnumber(lua, number_argument(lua, i));
    lua_replace(lua, i);
  }
  lua_pushvalue(lua, lua_upvalueindex(1));
  lua_insert(lua, 1);
  lua_call(lua, arguments, 1);
  return 1;
}

// POSIX's lrand48, so that a script that sets a seed gets the numbers that Redis gives it.
double next_fraction(call_state& call) {
  constexpr uint64_t highest = 0x7fffffff;
  call.random = (call.random * 0x5deece66d + 11) & 0xffff'ffff'ffff;
  return static_cast<double>((call.random >> 17) % highest) / highest;
}

int random_number(lua_State* lua) {
  const double fraction = next_fraction(shared_as<call_state>(lua));
  const int arguments = lua_gettop(lua);
  if (arguments > 2) fail(lua, "wrong number of arguments");
  if (arguments == 0) {
    lua_pushnumber(lua, fraction);
    return 1;
  }
  const double low = arguments == 2 ? std::trunc(luaL_checknumber(lua, 1)) : 1;
  const double high = std::trunc(luaL_checknumber(lua, arguments));
  luaL_argcheck(lua, low <= high, arguments, "interval is empty");
  lua_pushnumber(lua, low + std::floor(fraction * (high - low + 1)));
  return 1;
}

int set_random_seed(lua_State* lua) {
  seed_random(shared_as<call_state>(lua),
              static_cast<uint32_t>(truncated(luaL_checknumber(lua, 1))));
  return 0;
}

}  // namespace

void seed_random(call_state& call, uint64_t seed) {
  call.random = (seed ^ (seed >> 32)) << 16 | 0x330e;
}

void add_base_functions(lua_State* lua) {
  set_functions(
      lua,
      {{"pcall", protected_call}, {"xpcall", handled_call}, {"collectgarbage", control_collector}});
  guard_function(lua, "tostring", to_string);
}

void add_table_functions(lua_State* lua) {
  set_functions(lua, {{"insert", insert_element}});
  guard_function(lua, "sort", sort_in_time);
  // As __concat, they can be called 200 times by one instruction.
  guard_function(lua, "concat", run_in_time);
  guard_function(lua, "maxn", run_in_time);
}

void guard_number_lists(lua_State* lua, std::initializer_list<const char*> names) {
  for (const char* name : names) guard_function(lua, name, convert_numbers_first);
}

void add_random_functions(lua_State* lua, call_state& call) {
  set_functions(lua, {{"random", random_number}, {"randomseed", set_random_seed}}, &call);
}

}  // namespace troupe::lua
