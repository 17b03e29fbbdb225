// string.find, match, gmatch and gsub, on top of matcher.h.
#include <cstring>

#include "tools/node/lua/libraries.h"
#include "tools/node/lua/matcher.h"
#include "tools/node/lua/values.h"

namespace troupe::lua {
namespace {

void push_size(lua_State* lua, size_t n) { lua_pushnumber(lua, static_cast<double>(n)); }

// The third argument counts from 1, or from the end if it is negative.
size_t start_in(lua_State* lua, std::string_view text) {
  const int64_t given = truncated(luaL_optnumber(lua, 3, 1));
  const int64_t size = std::ssize(text);
  return std::clamp<int64_t>(given < 0 ? size + given : given - 1, 0, size);
}

int no_match(lua_State* lua) {
  lua_pushnil(lua);
  return 1;
}

int find_pattern(lua_State* lua) {
  const auto text = text_argument(lua, 1);
  const auto pattern = text_argument(lua, 2);
  const size_t from = start_in(lua, text);
  if (lua_toboolean(lua, 4) != 0 || pattern.find_first_of("^$*+?.([%-") == std::string_view::npos) {
    // Unlike string_view::find, it takes linear time.
    const void* found =
        memmem(text.data() + from, text.size() - from, pattern.data(), pattern.size());
    if (found == nullptr) return no_match(lua);
    const size_t begin = static_cast<const char*>(found) - text.data();
    push_size(lua, begin + 1);
    push_size(lua, begin + pattern.size());
    return 2;
  }
  matcher m(lua, text, pattern);
  m.take_anchor();
  if (!m.search(from)) return no_match(lua);
  push_size(lua, m.begin() + 1);
  push_size(lua, m.end());
  return 2 + (m.has_captures() ? m.push_captures() : 0);
}

int match_pattern(lua_State* lua) {
  const auto text = text_argument(lua, 1);
  matcher m(lua, text, text_argument(lua, 2));
  m.take_anchor();
  return m.search(start_in(lua, text)) ? m.push_captures() : no_match(lua);
}

// An empty match must not be found again.
size_t position_after(const matcher& m) { return std::max(m.end(), m.begin() + 1); }

// Its upvalues are the text, the pattern and the position.
int next_match(lua_State* lua) {
  matcher m(lua, text_at(lua, lua_upvalueindex(1)), text_at(lua, lua_upvalueindex(2)));
  if (!m.search(lua_tointeger(lua, lua_upvalueindex(3)))) return 0;
  push_size(lua, position_after(m));
  lua_replace(lua, lua_upvalueindex(3));
  return m.push_captures();
}

int iterate_matches(lua_State* lua) {
  text_argument(lua, 1);
  text_argument(lua, 2);
  lua_settop(lua, 2);
  push_size(lua, 0);
  lua_pushcclosure(lua, next_match, 3);
  return 1;
}

void add_expansion(lua_State* lua, const matcher& m, buffer& out) {
  const auto form = text_argument(lua, 3);
  sandbox& box = sandbox::of(lua);
  for (size_t i = 0; i < form.size(); ++i) {
    box.spend(1);
    const bool escaped = form[i] == '%';
    if (escaped) ++i;
    const char c = i < form.size() ? form[i] : '\0';
    if (!escaped || c < '0' || c > '9') {
      out.add(c);
    } else if (c == '0') {
      out.add(m.matched());
    } else {
      m.push_capture(c - '1');
      out.add(text_at(lua, -1));
      lua_pop(lua, 1);
    }
  }
}

// Asks the table or function that is the third argument.
void add_lookup(lua_State* lua, const matcher& m, buffer& out) {
  sandbox::of(lua).check_time();
  if (lua_istable(lua, 3)) {
    m.push_capture(0);
    lua_gettable(lua, 3);
  } else {
    lua_pushvalue(lua, 3);
    lua_call(lua, m.push_captures(), 1);
  }
  const bool replaces = lua_toboolean(lua, -1) != 0;
  if (replaces && lua_isstring(lua, -1) == 0)
    fail(lua, "invalid replacement value (a %s)", luaL_typename(lua, -1));
  out.add(replaces ? text_at(lua, -1) : m.matched());
  lua_pop(lua, 1);
}

int replace_matches(lua_State* lua) {
  const auto text = text_argument(lua, 1);
  matcher m(lua, text, text_argument(lua, 2));
  int64_t most = truncated(luaL_optnumber(lua, 4, static_cast<double>(text.size() + 1)));
  const bool looks_up = lua_istable(lua, 3) || lua_isfunction(lua, 3);
  luaL_argcheck(lua, looks_up || lua_isstring(lua, 3), 3, "string/function/table expected");
  if (m.take_anchor()) most = std::min<int64_t>(most, 1);
  buffer out(lua);
  size_t copied = 0;
  int64_t count = 0;
  for (size_t from = 0; count < most && m.search(from); from = position_after(m), ++count) {
    out.add(text.substr(copied, m.begin() - copied));
    (looks_up ? add_lookup : add_expansion)(lua, m, out);
    copied = m.end();
  }
  out.add(text.substr(copied));
  push(lua, out.view());
  push_size(lua, count);
  return 2;
}

}  // namespace

void add_pattern_functions(lua_State* lua) {
  set_functions(lua, {{"find", find_pattern},
                      {"match", match_pattern},
                      {"gmatch", iterate_matches},
                      {"gfind", iterate_matches},
                      {"gsub", replace_matches}});
}

}  // namespace troupe::lua
