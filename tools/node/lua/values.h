// Small helpers for Lua's C interface. All of them keep the rule of sandbox.h.
#pragma once

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>
#include <cstdlib>
#include <initializer_list>
#include <limits>
#include <string_view>

#include "tools/node/lua/sandbox.h"

namespace troupe::lua {

// Raises a Lua error. The format is that of lua_pushfstring.
template <class... Values>
[[noreturn]] void fail(lua_State* lua, const char* format, Values... values) {
  luaL_error(lua, format, values...);
  std::abort();
}

inline void push(lua_State* lua, std::string_view s) {
  lua_pushlstring(lua, s.empty() ? "" : s.data(), s.size());
}

// Empty if the value is neither a string nor a number. A number becomes a string in its place.
inline std::string_view text_at(lua_State* lua, int index) {
  size_t size = 0;
  const char* data = lua_tolstring(lua, index, &size);
  return {data, size};
}

// A zero byte follows it.
inline std::string_view text_argument(lua_State* lua, int index) {
  size_t size = 0;
  const char* data = luaL_checklstring(lua, index, &size);
  return {data, size};
}

// For functions that take many: a long string may have to be read as a number for each.
inline double number_argument(lua_State* lua, int index) {
  if (lua_type(lua, index) == LUA_TSTRING) sandbox::of(lua).spend(lua_objlen(lua, index));
  return luaL_checknumber(lua, index);
}

// What is out of range becomes the least integer, as it does in Redis on x86-64.
inline int64_t truncated(double n) {
  return n >= -0x1p63 && n < 0x1p63 ? static_cast<int64_t>(n) : std::numeric_limits<int64_t>::min();
}

inline uint64_t truncated_unsigned(double n) {
  return n >= 0x1p63 && n < 0x1p64 ? static_cast<uint64_t>(n) : truncated(n);
}

// Pushes a field of the table at a positive index, without metamethods, and returns its type.
inline int push_field(lua_State* lua, int table, const char* name) {
  lua_pushstring(lua, name);
  lua_rawget(lua, table);
  return lua_type(lua, -1);
}

// Replaces the value on top by `{name = value}`.
inline void wrap_in_table(lua_State* lua, const char* name) {
  lua_createtable(lua, 0, 1);
  lua_insert(lua, -2);
  lua_setfield(lua, -2, name);
}

// Adds to the table on top. `shared` is the first upvalue of each function.
inline void set_functions(lua_State* lua, std::initializer_list<luaL_Reg> functions,
                          void* shared = nullptr) {
  for (const luaL_Reg& f : functions) {
    lua_pushlightuserdata(lua, shared);
    lua_pushcclosure(lua, f.func, 1);
    lua_setfield(lua, -2, f.name);
  }
}

// Replaces a function of the table on top by `guard`, whose first upvalue it becomes.
inline void guard_function(lua_State* lua, const char* name, lua_CFunction guard) {
  lua_getfield(lua, -1, name);
  lua_pushcclosure(lua, guard, 1);
  lua_setfield(lua, -2, name);
}

template <class T>
T& shared_as(lua_State* lua) {
  return *static_cast<T*>(lua_touserdata(lua, lua_upvalueindex(1)));
}

// The keys of a table at a positive index.
struct table_shape {
  size_t count = 0;
  bool all_indices = true;  // integers from 1 on
  double highest = 0;       // of the indices
};

inline table_shape shape_of(lua_State* lua, int table) {
  table_shape shape;
  for (lua_pushnil(lua); lua_next(lua, table) != 0; lua_pop(lua, 1)) {
    const double key = lua_type(lua, -2) == LUA_TNUMBER ? lua_tonumber(lua, -2) : 0;
    shape.all_indices &= key >= 1 && key == static_cast<double>(truncated(key));
    shape.highest = std::max(shape.highest, key);
    ++shape.count;
  }
  // An emptied table keeps its size, so the count does not tell how long this took.
  sandbox::of(lua).check_time();
  return shape;
}

// A number as printf's `%.*g` shows it.
class number_text {
 public:
  number_text(double n, int digits)
      : size_(std::to_chars(text_.begin(), text_.end(), n, std::chars_format::general, digits).ptr -
              text_.begin()) {}
  std::string_view view() const { return {text_.data(), size_}; }

 private:
  std::array<char, 32> text_{};
  size_t size_;
};

// Builds a string in Lua's memory. It occupies one slot of the Lua stack, which it pushes; unlike
// luaL_Buffer, it leaves the stack above that free for use.
class buffer {
 public:
  explicit buffer(lua_State* lua) : lua_(lua), slot_(lua_gettop(lua) + 1) { lua_pushnil(lua); }
  buffer(const buffer&) = delete;
  buffer& operator=(const buffer&) = delete;

  void add(char c) { add(std::string_view(&c, 1)); }
  void add(std::string_view bytes) {
    if (bytes.size() > capacity_ - size_) grow(size_ + bytes.size());
    size_ += bytes.copy(data_ + size_, bytes.size());
  }
  void clear() { size_ = 0; }
  std::string_view view() const { return {data_, size_}; }

 private:
  void grow(size_t needed) {
    capacity_ = std::max(needed, 2 * capacity_);
    auto* larger = static_cast<char*>(lua_newuserdata(lua_, capacity_));
    view().copy(larger, size_);
    data_ = larger;
    lua_replace(lua_, slot_);
  }

  lua_State* lua_;
  int slot_;
  std::array<char, 128> small_{};
  char* data_ = small_.data();
  size_t size_ = 0;
  size_t capacity_ = small_.size();
};

}  // namespace troupe::lua
