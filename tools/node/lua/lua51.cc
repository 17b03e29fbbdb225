// Standard functions as Lua 5.1 has them. LuaJIT's own take more arguments, have positions of 32
// bits, read more forms of numbers, or treat NaN in another way.
#include <cmath>
#include <functional>

#include "tools/node/lua/dialect.h"
#include "tools/node/lua/libraries.h"
#include "tools/node/lua/values.h"

namespace troupe::lua {
namespace {

// The bytes from `first` to `last`, which count from 1, or from the end if they are negative.
std::string_view slice(std::string_view text, double first, double last) {
  const int64_t size = std::ssize(text);
  const auto position = [size](double given) {
    const int64_t n = truncated(given);
    return n < 0 ? n + size + 1 : n;
  };
  const int64_t from = std::max<int64_t>(position(first), 1), to = std::min(position(last), size);
  return from > to ? std::string_view() : text.substr(from - 1, to - from + 1);
}

int substring(lua_State* lua) {
  const auto text = text_argument(lua, 1);
  const double first = luaL_checknumber(lua, 2);
  push(lua, slice(text, first, luaL_optnumber(lua, 3, -1)));
  return 1;
}

int byte_values(lua_State* lua) {
  const auto text = text_argument(lua, 1);
  const double first = luaL_optnumber(lua, 2, 1);
  const auto bytes = slice(text, first, luaL_optnumber(lua, 3, first));
  const auto count = static_cast<int>(bytes.size());
  luaL_checkstack(lua, count, "string slice too long");
  for (const char c : bytes) lua_pushinteger(lua, static_cast<unsigned char>(c));
  return count;
}

// Its upvalue is LuaJIT's, which would take a third argument for a separator.
int repeat_string(lua_State* lua) {
  text_argument(lua, 1);
  const auto count = static_cast<int32_t>(truncated(luaL_checknumber(lua, 2)));
  lua_pushvalue(lua, lua_upvalueindex(1));
  lua_pushvalue(lua, 1);
  lua_pushinteger(lua, count);
  lua_call(lua, 2, 1);
  return 1;
}

int natural_logarithm(lua_State* lua) {
  lua_pushnumber(lua, std::log(luaL_checknumber(lua, 1)));
  return 1;
}

template <class IsBetter>
int extreme(lua_State* lua) {
  double best = number_argument(lua, 1);
  for (int i = 2, count = lua_gettop(lua); i <= count; ++i)
    if (const double n = number_argument(lua, i); IsBetter()(n, best)) best = n;
  lua_pushnumber(lua, best);
  return 1;
}

constexpr std::string_view white_space = " \t\n\v\f\r";

bool has_binary_prefix(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(white_space), text.size()));
  if (text.starts_with('-') || text.starts_with('+')) text.remove_prefix(1);
  return text.starts_with("0b") || text.starts_with("0B");
}

// Pushes the first argument as a number, or returns false.
bool push_decimal(lua_State* lua) {
  luaL_checkany(lua, 1);
  if (lua_type(lua, 1) == LUA_TSTRING && has_binary_prefix(text_at(lua, 1))) return false;
  int is_number = 0;
  lua_pushnumber(lua, lua_tonumberx(lua, 1, &is_number));
  return is_number != 0;
}

bool push_in_base(lua_State* lua, int base) {
  const char* digits = text_argument(lua, 1).data();
  luaL_argcheck(lua, base >= 2 && base <= 36, 2, "base out of range");
  char* end = nullptr;
  lua_pushnumber(lua, static_cast<double>(std::strtoull(digits, &end, base)));
  return end != digits &&
         std::string_view(end).find_first_not_of(white_space) == std::string_view::npos;
}

int to_number(lua_State* lua) {
  const int base = luaL_optint(lua, 2, 10);
  if (!(base == 10 ? push_decimal(lua) : push_in_base(lua, base))) lua_pushnil(lua);
  return 1;
}

int make_list(lua_State* lua) {
  const int count = lua_gettop(lua);
  lua_createtable(lua, count, 0);
  lua_insert(lua, 1);
  for (int i = count; i > 0; --i) lua_rawseti(lua, 1, i);
  return 1;
}

}  // namespace

void add_lua51_base_functions(lua_State* lua) {
  set_functions(lua, {{"tonumber", to_number}, {list_function, make_list}});
}

void add_lua51_string_functions(lua_State* lua) {
  set_functions(lua, {{"sub", substring}, {"byte", byte_values}});
  guard_function(lua, "rep", repeat_string);
}

void add_lua51_math_functions(lua_State* lua) {
  set_functions(lua, {{"log", natural_logarithm},
                      {"min", extreme<std::less<>>},
                      {"max", extreme<std::greater<>>}});
}

}  // namespace troupe::lua
