// The library `cmsgpack`.
#include <bit>

#include "tools/node/lua/key_order.h"
#include "tools/node/lua/libraries.h"
#include "tools/node/lua/values.h"

namespace troupe::lua {
namespace {

// First bytes. Where a type has several widths, the wider ones follow the one that is named.
namespace tag {
constexpr int short_map = 0x80, short_array = 0x90, short_string = 0xa0, nil = 0xc0, no = 0xc2,
              yes = 0xc3, binary8 = 0xc4, float32 = 0xca, float64 = 0xcb, unsigned8 = 0xcc,
              signed8 = 0xd0, string8 = 0xd9, array16 = 0xdc, map16 = 0xde, short_negative = 0xe0;
}  // namespace tag

class msgpack_encoder {
 public:
  explicit msgpack_encoder(lua_State* lua) : lua_(lua), box_(sandbox::of(lua)), out_(lua) {}

  std::string_view bytes() const { return out_.view(); }

  // Writes the value on top and pops it. As in Redis, what cannot be packed becomes nil.
  void write(int depth) {
    box_.spend(16);
    const int type = lua_type(lua_, -1);
    if (type == LUA_TSTRING)
      write_string(text_at(lua_, -1));
    else if (type == LUA_TNUMBER)
      write_number(lua_tonumber(lua_, -1));
    else if (type == LUA_TBOOLEAN)
      put(lua_toboolean(lua_, -1) != 0 ? tag::yes : tag::no);
    else if (type == LUA_TTABLE && depth < 16)
      write_table(lua_gettop(lua_), depth + 1);
    else
      put(tag::nil);
    lua_pop(lua_, 1);
  }

 private:
  void put(uint64_t first, uint64_t n = 0, int width = 0) {
    out_.add(static_cast<char>(first));
    while (width-- > 0) out_.add(static_cast<char>(n >> (8 * width)));
  }

  // In the least width that holds `bits`. `first` is the tag for `width`.
  void put_narrowest(int first, int width, uint64_t n, uint64_t bits) {
    for (; bits > uint64_t{8} * width; width *= 2) ++first;
    put(first, n, width);
  }

  void write_number(double n) {
    const int64_t whole = truncated(n);
    const auto bits = static_cast<uint64_t>(whole);
    if (static_cast<double>(whole) != n) {
      const auto single = static_cast<float>(n);
      if (single == n) return put(tag::float32, std::bit_cast<uint32_t>(single), 4);
      return put(tag::float64, std::bit_cast<uint64_t>(n), 8);
    }
    if (whole >= -32 && whole < 128) return put(bits);
    if (whole > 0) return put_narrowest(tag::unsigned8, 1, bits, std::bit_width(bits));
    put_narrowest(tag::signed8, 1, bits, std::bit_width(~bits) + 1);
  }

  void write_string(std::string_view s) {
    if (s.size() < 32)
      put(tag::short_string + s.size());
    else
      put_narrowest(tag::string8, 1, s.size(), std::bit_width(s.size()));
    out_.add(s);
  }

  void write_table(int table, int depth) {
    luaL_checkstack(lua_, 6, "table is nested too deeply");
    const auto [count, all_indices, highest] = shape_of(lua_, table);
    const bool is_array = all_indices && highest == static_cast<double>(count);
    if (count < 16)
      put((is_array ? tag::short_array : tag::short_map) + count);
    else
      put_narrowest(is_array ? tag::array16 : tag::map16, 2, count, std::bit_width(count));
    if (is_array) {
      for (int i = 1; i <= highest; ++i) {
        lua_rawgeti(lua_, table, i);
        write(depth);
      }
      return;
    }
    for_each_sorted(lua_, table, [&] {
      lua_pushvalue(lua_, -2);
      write(depth);
      write(depth);
    });
  }

  lua_State* lua_;
  sandbox& box_;
  buffer out_;
};

class msgpack_decoder {
 public:
  msgpack_decoder(lua_State* lua, std::string_view bytes)
      : lua_(lua), box_(sandbox::of(lua)), rest_(bytes) {}

  size_t left() const { return rest_.size(); }

  void push_value() {
    box_.spend(16);
    box_.check_depth();
    luaL_checkstack(lua_, 4, "too many values at once; use unpack_one or unpack_limit");
    const auto first = static_cast<int>(take_number(1));
    const auto in = [first](int from, int count) { return first >= from && first < from + count; };
    if (first < tag::short_map) return lua_pushinteger(lua_, first);
    if (first >= tag::short_negative) return lua_pushinteger(lua_, first - 256);
    if (first == tag::nil) return lua_pushnil(lua_);
    if (in(tag::no, 2)) return lua_pushboolean(lua_, first - tag::no);
    if (in(tag::short_map, 16)) return push_map(first - tag::short_map);
    if (in(tag::short_array, 16)) return push_array(first - tag::short_array);
    if (in(tag::short_string, 32)) return push(lua_, take(first - tag::short_string));
    if (in(tag::map16, 2)) return push_map(take_number(2 << (first - tag::map16)));
    if (in(tag::array16, 2)) return push_array(take_number(2 << (first - tag::array16)));
    if (in(tag::string8, 3)) return push(lua_, take(take_number(1 << (first - tag::string8))));
    if (in(tag::binary8, 3)) return push(lua_, take(take_number(1 << (first - tag::binary8))));
    if (!in(tag::float32, 10)) fail(lua_, "Bad data format in input.");
    lua_pushnumber(lua_, take_wide_number(first));
  }

 private:
  std::string_view take(size_t size) {
    if (size > rest_.size()) fail(lua_, "Missing bytes in input.");
    const auto taken = rest_.substr(0, size);
    rest_.remove_prefix(size);
    return taken;
  }

  uint64_t take_number(int width) {
    uint64_t n = 0;
    for (const char c : take(width)) n = n << 8 | static_cast<unsigned char>(c);
    return n;
  }

  double take_wide_number(int first) {
    if (first == tag::float32) return std::bit_cast<float>(static_cast<uint32_t>(take_number(4)));
    if (first == tag::float64) return std::bit_cast<double>(take_number(8));
    if (first < tag::signed8)
      return static_cast<double>(take_number(1 << (first - tag::unsigned8)));
    const int width = 1 << (first - tag::signed8);
    const int unused = 64 - 8 * width;
    return static_cast<double>(static_cast<int64_t>(take_number(width) << unused) >> unused);
  }

  // Nothing is reserved, since the count may be a lie.
  void push_array(uint64_t count) {
    lua_newtable(lua_);
    for (uint64_t i = 1; i <= count; ++i) {
      push_value();
      lua_rawseti(lua_, -2, static_cast<int>(i));
    }
  }

  void push_map(uint64_t count) {
    lua_newtable(lua_);
    for (uint64_t i = 0; i < count; ++i) {
      push_value();
      push_value();
      lua_rawset(lua_, -3);
    }
  }

  lua_State* lua_;
  sandbox& box_;
  std::string_view rest_;
};

int pack_messages(lua_State* lua) {
  const int count = lua_gettop(lua);
  luaL_argcheck(lua, count > 0, 0, "MessagePack pack needs input.");
  msgpack_encoder encoder(lua);
  for (int i = 1; i <= count; ++i) {
    lua_pushvalue(lua, i);
    encoder.write(0);
  }
  push(lua, encoder.bytes());
  return 1;
}

// Returns the next offset, or -1 at the end, and then the values. Without a limit and an offset it
// returns all values and nothing else.
int unpack_from(lua_State* lua, int limit, int offset) {
  const auto bytes = text_argument(lua, 1);
  const auto size = static_cast<int>(bytes.size());
  if (offset < 0 || limit < 0)
    fail(lua, "Invalid request to unpack with offset of %d and limit of %d.", offset, size);
  if (offset > size) fail(lua, "Start offset %d greater than input length %d.", offset, size);
  const bool all = limit == 0 && offset == 0;
  lua_settop(lua, 1);
  msgpack_decoder decoder(lua, bytes.substr(offset));
  int count = 0;
  for (; decoder.left() > 0 && (all || count < limit); ++count) decoder.push_value();
  if (all) return count;
  lua_pushinteger(lua, decoder.left() == 0 ? -1 : size - static_cast<int>(decoder.left()));
  lua_replace(lua, 1);
  return count + 1;
}

int unpack_all(lua_State* lua) { return unpack_from(lua, 0, 0); }

int unpack_one(lua_State* lua) { return unpack_from(lua, 1, luaL_optint(lua, 2, 0)); }

int unpack_limit(lua_State* lua) {
  const int limit = luaL_checkint(lua, 2);
  return unpack_from(lua, limit, luaL_optint(lua, 3, 0));
}

}  // namespace

void add_msgpack_functions(lua_State* lua) {
  set_functions(lua, {{"pack", pack_messages},
                      {"unpack", unpack_all},
                      {"unpack_one", unpack_one},
                      {"unpack_limit", unpack_limit}});
}

}  // namespace troupe::lua
