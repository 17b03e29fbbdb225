#include "tools/node/lua/replies.h"

#include "tools/node/lua/key_order.h"
#include "tools/node/lua/values.h"
#include "tools/node/resp/writer.h"

namespace troupe::lua {
namespace {

std::string_view take_up_to_line_end(std::string_view& rest, size_t size) {
  const auto taken = rest.substr(0, size);
  rest.remove_prefix(std::min(taken.size() + 2, rest.size()));
  return taken;
}

template <class Number>
Number parsed(std::string_view text) {
  Number n = 0;
  std::from_chars(text.data(), text.data() + text.size(), n);
  return n;
}

void push_group(lua_State* lua, char type, int64_t count, std::string_view& rest) {
  // LuaJIT grows its stack with each push. luaL_checkstack would fail behind 8,000 arguments.
  sandbox::of(lua).check_depth();
  lua_createtable(lua, type == '*' ? static_cast<int>(std::min(count, std::ssize(rest))) : 0, 0);
  for (int i = 1; i <= count && !rest.empty(); ++i) {
    push_reply(lua, rest);
    if (type == '*') {
      lua_rawseti(lua, -2, i);
      continue;
    }
    if (type == '%')
      push_reply(lua, rest);
    else
      lua_pushboolean(lua, 1);
    lua_rawset(lua, -3);
  }
  if (type != '*') wrap_in_table(lua, type == '%' ? "map" : "set");
}

class reply_writer {
 public:
  reply_writer(lua_State* lua, int protocol, std::string& out)
      : lua_(lua), box_(sandbox::of(lua)), protocol_(protocol), out_(out) {}

  // Writes the value on top and pops it.
  void write(int depth) {
    const int value = lua_gettop(lua_);
    const int type = lua_type(lua_, value);
    if (type == LUA_TSTRING)
      resp::append_bulk(out_, fitting_text());
    else if (type == LUA_TNUMBER)
      resp::append_integer(out_, truncated(lua_tonumber(lua_, value)));
    else if (type == LUA_TBOOLEAN && (protocol_ == 3 || lua_toboolean(lua_, value) != 0))
      resp::append_integer(out_, lua_toboolean(lua_, value));
    else if (type != LUA_TTABLE)
      out_ += resp::nil_reply;
    else if (depth == deepest || !box_.has_stack() || lua_checkstack(lua_, 8) == 0)
      resp::append_error(out_, "ERR reached lua stack limit");
    else if (!write_special(value, depth + 1))
      write_array(value, depth + 1);
    lua_settop(lua_, value - 1);
    check_room(0);
    box_.spend(16);
  }

 private:
  static constexpr int deepest = 1000;

  void check_room(size_t more) {
    if (out_.size() + more > box_.allowed().reply) box_.end(reply_too_long);
  }

  std::string_view fitting_text() {
    const auto text = text_at(lua_, -1);
    check_room(text.size());
    return text;
  }

  // Pushes the field if it has that type.
  bool has(int table, const char* name, int type) {
    if (push_field(lua_, table, name) == type) return true;
    lua_pop(lua_, 1);
    return false;
  }

  // A table whose field says which type of reply it is.
  bool write_special(int table, int depth) {
    if (has(table, "err", LUA_TSTRING))
      write_line('-');
    else if (has(table, "ok", LUA_TSTRING))
      write_line('+');
    else if (has(table, "double", LUA_TNUMBER))
      resp::append_double(out_, lua_tonumber(lua_, -1));
    else if (has(table, "big_number", LUA_TSTRING) ||
             (has(table, "verbatim_string", LUA_TTABLE) && has(table + 1, "format", LUA_TSTRING) &&
              has(table + 1, "string", LUA_TSTRING)))
      resp::append_bulk(out_, fitting_text());
    else if (has(table, "map", LUA_TTABLE))
      write_keyed(resp::group::map, depth);
    else if (has(table, "set", LUA_TTABLE))
      write_keyed(resp::group::set, depth);
    else
      return false;
    return true;
  }

  void write_line(char type) {
    const size_t begin = out_.size();
    resp::append_error(out_, fitting_text());
    out_[begin] = type;
  }

  void write_keyed(resp::group kind, int depth) {
    const int table = lua_gettop(lua_);
    // A collection could take entries out of a weak table after they were counted.
    lua_pushnil(lua_);
    lua_setmetatable(lua_, table);
    resp::append_group(out_, kind, shape_of(lua_, table).count);
    for_each_sorted(lua_, table, [&] {
      lua_pushvalue(lua_, -2);
      write(depth);
      if (kind == resp::group::map) write(depth);
    });
  }

  // It ends before the first nil.
  void write_array(int table, int depth) {
    int count = 0;
    for (lua_rawgeti(lua_, table, 1); !lua_isnil(lua_, -1); lua_rawgeti(lua_, table, count + 1)) {
      lua_pop(lua_, 1);
      ++count;
    }
    box_.spend(count);
    const size_t header = out_.size();
    resp::append_array(out_, count);
    for (int i = 1; i <= count; ++i) {
      const size_t element = out_.size();
      lua_rawgeti(lua_, table, i);
      write(depth);
      if (resp::is_marked(std::string_view(out_).substr(element)))
        out_[header] = static_cast<char>(resp::group::marked);
    }
  }

  lua_State* lua_;
  sandbox& box_;
  int protocol_;
  std::string& out_;
};

}  // namespace

void push_reply(lua_State* lua, std::string_view& rest) {
  const auto line = take_up_to_line_end(rest, rest.find('\r'));
  if (line.empty()) return lua_pushnil(lua);
  const char type = line[0];
  const auto text = line.substr(1);
  switch (type) {
    case '+':
    case '-':
      push(lua, text);
      return wrap_in_table(lua, type == '+' ? "ok" : "err");
    case ':':
      return lua_pushnumber(lua, static_cast<double>(parsed<int64_t>(text)));
    case ',':
      lua_pushnumber(lua, parsed<double>(text));
      return wrap_in_table(lua, "double");
    case '$':
    case '*':
    case '%':
    case '~': {
      const auto size = parsed<int64_t>(text);
      if (size < 0) return lua_pushboolean(lua, 0);
      if (type == '$') return push(lua, take_up_to_line_end(rest, size));
      return push_group(lua, type, size, rest);
    }
    default:
      return lua_pushnil(lua);
  }
}

void pop_reply(lua_State* lua, int protocol, std::string& out) {
  reply_writer(lua, protocol, out).write(0);
}

}  // namespace troupe::lua
