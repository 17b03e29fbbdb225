// string.format of Lua 5.1. LuaJIT's own rounds ties differently from printf, quotes differently,
// and runs metamethods while its buffer is in use.
#include <cstdio>

#include "tools/node/lua/libraries.h"
#include "tools/node/lua/values.h"

namespace troupe::lua {
namespace {

// Takes the flags, the width and the precision.
std::string_view take_modifiers(lua_State* lua, std::string_view& rest) {
  size_t size = 0;
  const auto pass = [&](std::string_view bytes, size_t most, const char* flaw) {
    const size_t end = std::min(rest.find_first_not_of(bytes, size), rest.size());
    if (end - size > most) fail(lua, "invalid format (%s)", flaw);
    size = end;
  };
  pass("-+ #0", 5, "repeated flags");
  pass("0123456789", 2, "width or precision too long");
  if (rest.substr(size).starts_with('.')) {
    ++size;
    pass("0123456789", 2, "width or precision too long");
  }
  const auto modifiers = rest.substr(0, size);
  rest.remove_prefix(size);
  return modifiers;
}

template <class Value>
void add_printed(buffer& out, std::string_view modifiers, std::initializer_list<char> conversion,
                 Value value) {
  std::array<char, 16> form = {'%'};
  std::copy(conversion.begin(), conversion.end(),
            std::copy(modifiers.begin(), modifiers.end(), form.begin() + 1));
  // Enough for the largest double with 99 decimals.
  std::array<char, 512> text{};
  std::snprintf(text.data(), text.size(), form.data(), value);
  out.add(text.data());
}

void add_quoted(buffer& out, std::string_view text) {
  out.add('"');
  for (const char c : text) {
    if (c == '"' || c == '\\' || c == '\n') out.add('\\');
    out.add(c == '\r' ? "\\r" : c == '\0' ? "\\000" : std::string_view(&c, 1));
  }
  out.add('"');
}

void add_formatted(lua_State* lua, int argument, std::string_view modifiers, char letter,
                   buffer& out) {
  const auto is = [letter](std::string_view s) { return s.find(letter) != std::string_view::npos; };
  if (is("qs")) {
    const auto text = text_argument(lua, argument);
    sandbox::of(lua).spend(text.size());
    if (letter == 'q') return add_quoted(out, text);
    if (text.size() >= 100 && modifiers.find('.') == std::string_view::npos) return out.add(text);
    return add_printed(out, modifiers, {'s'}, text.data());
  }
  if (!is("cdiouxXeEfgG")) fail(lua, "invalid option '%%%c' to 'format'", letter);
  const double n = number_argument(lua, argument);
  if (is("c"))
    add_printed(out, modifiers, {'c'}, static_cast<int>(truncated(n)));
  else if (is("di"))
    add_printed(out, modifiers, {'j', letter}, intmax_t{truncated(n)});
  else if (is("ouxX"))
    add_printed(out, modifiers, {'j', letter}, uintmax_t{truncated_unsigned(n)});
  else
    add_printed(out, modifiers, {letter}, n);
}

int format_values(lua_State* lua) {
  auto rest = text_argument(lua, 1);
  const int arguments = lua_gettop(lua);
  buffer out(lua);
  int argument = 1;
  for (size_t at = rest.find('%'); at != std::string_view::npos; at = rest.find('%')) {
    sandbox::of(lua).spend(64);
    out.add(rest.substr(0, at));
    rest.remove_prefix(at + 1);
    if (rest.starts_with('%')) {
      out.add('%');
    } else {
      luaL_argcheck(lua, argument < arguments, argument + 1, "no value");
      const auto modifiers = take_modifiers(lua, rest);
      add_formatted(lua, ++argument, modifiers, rest.empty() ? ' ' : rest[0], out);
    }
    rest.remove_prefix(1);
  }
  out.add(rest);
  push(lua, out.view());
  return 1;
}

}  // namespace

void add_format_function(lua_State* lua) { set_functions(lua, {{"format", format_values}}); }

}  // namespace troupe::lua
