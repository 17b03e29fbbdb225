// Rewrites a script so that LuaJIT reads it as Lua 5.1 does. Line numbers stay.
//
// - An unknown escape such as '\.' loses its backslash. LuaJIT would refuse it.
// - A list such as `{a, b}` or `{...}` becomes a call of `list_function`. If a list has a nil, its
//   length depends on the size that was allocated for it: Lua 5.1 allocates exactly, LuaJIT more.
#pragma once

#include <string>
#include <string_view>

namespace troupe::lua {

// A global that returns a table of its arguments, with no spare room.
inline constexpr const char* list_function = "__list";

// Takes any bytes, in linear time. The result may not compile though the source does, as when a
// call needs more registers than LuaJIT has.
std::string for_luajit(std::string_view source);

}  // namespace troupe::lua
