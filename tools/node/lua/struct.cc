// The library `struct`, with the sizes and the byte order of x86-64 as its defaults.
#include <bit>

#include "tools/node/lua/libraries.h"
#include "tools/node/lua/values.h"

namespace troupe::lua {
namespace {

// Steps through the fields of the format that is the first argument.
class struct_format {
 public:
  explicit struct_format(lua_State* lua) : lua_(lua), rest_(text_argument(lua, 1)) {}

  bool next() {
    while (!rest_.empty()) {
      sandbox::of(lua_).spend(16);
      letter_ = rest_[0];
      rest_.remove_prefix(1);
      if (letter_ == '<' || letter_ == '>') {
        big_endian_ = letter_ == '>';
      } else if (letter_ == '!') {
        alignment_ = take_count(8);
        if (!std::has_single_bit(alignment_))
          fail(lua_, "alignment %d is not a power of 2", static_cast<int>(alignment_));
      } else if (letter_ != ' ') {
        size_ = take_size();
        return true;
      }
    }
    return false;
  }

  char letter() const { return letter_; }
  // 0 for `s` and `c0`, whose data tell their size.
  size_t size() const { return size_; }
  bool is_text() const { return letter_ == 'c' || letter_ == 's'; }

  size_t padding_at(size_t offset) const {
    if (is_text() || size_ == 0) return 0;
    // Odd for a size that is no power of 2, but then it is odd in the same way in Redis.
    const size_t mask = std::min(size_, alignment_) - 1;
    return (mask + 1 - (offset & mask)) & mask;
  }

  // Bytes beyond the eighth are zero.
  void write_number(double n, buffer& out) const {
    const uint64_t bits = bits_of(n);
    for (size_t i = 0; i < size_; ++i)
      out.add(static_cast<char>(rank_of(i) < 8 ? bits >> (8 * rank_of(i)) : 0));
  }

  double read_number(std::string_view bytes) const {
    uint64_t bits = 0;
    for (size_t i = 0; i < size_; ++i)
      if (rank_of(i) < 8) bits |= uint64_t{static_cast<uint8_t>(bytes[i])} << (8 * rank_of(i));
    if (letter_ == 'f') return std::bit_cast<float>(static_cast<uint32_t>(bits));
    if (letter_ == 'd') return std::bit_cast<double>(bits);
    const bool is_unsigned = letter_ < 'a';
    if (is_unsigned || size_ == 0) return static_cast<double>(bits);
    const size_t unused = 64 - 8 * std::min<size_t>(size_, 8);
    return static_cast<double>(static_cast<int64_t>(bits << unused) >> unused);
  }

 private:
  size_t rank_of(size_t byte) const { return big_endian_ ? size_ - 1 - byte : byte; }

  uint64_t bits_of(double n) const {
    if (letter_ == 'f') return std::bit_cast<uint32_t>(static_cast<float>(n));
    if (letter_ == 'd') return std::bit_cast<uint64_t>(n);
    return truncated_unsigned(n);
  }

  size_t take_count(uint32_t otherwise) {
    uint32_t n = otherwise;
    const auto [end, error] = std::from_chars(rest_.begin(), rest_.end(), n);
    if (error == std::errc::result_out_of_range || n > std::numeric_limits<int>::max())
      fail(lua_, "integral size overflow");
    rest_.remove_prefix(end - rest_.begin());
    return n;
  }

  size_t take_size() {
    constexpr std::string_view letters = "sxbBhHflLTd";
    constexpr std::array<size_t, letters.size()> sizes = {0, 1, 1, 1, 2, 2, 4, 8, 8, 8, 8};
    if (const size_t i = letters.find(letter_); i < sizes.size()) return sizes[i];
    if (letter_ == 'c') return take_count(1);
    if (letter_ != 'i' && letter_ != 'I')
      luaL_argerror(lua_, 1, lua_pushfstring(lua_, "invalid format option '%c'", letter_));
    const size_t size = take_count(4);
    if (size > 32)
      fail(lua_, "integral size %d is larger than limit of 32", static_cast<int>(size));
    return size;
  }

  lua_State* lua_;
  std::string_view rest_;
  bool big_endian_ = false;
  size_t alignment_ = 1;
  char letter_ = ' ';
  size_t size_ = 0;
};

int pack_struct(lua_State* lua) {
  struct_format field(lua);
  // So that a missing argument is not taken from the buffer's slot.
  lua_pushnil(lua);
  buffer out(lua);
  for (int argument = 2; field.next();) {
    for (size_t n = field.padding_at(out.view().size()); n > 0; --n) out.add('\0');
    if (field.is_text()) {
      const auto text = text_argument(lua, argument++);
      luaL_argcheck(lua, text.size() >= field.size(), argument, "string too short");
      out.add(field.size() == 0 ? text : text.substr(0, field.size()));
    } else if (field.letter() != 'x') {
      field.write_number(number_argument(lua, argument++), out);
    }
    if (field.letter() == 's' || field.letter() == 'x') out.add('\0');
  }
  push(lua, out.view());
  return 1;
}

// The size of `c0` is the value before it, which it replaces.
size_t pop_size(lua_State* lua) {
  if (lua_gettop(lua) == 2 || lua_isnumber(lua, -1) == 0)
    fail(lua, "format 'c0' needs a previous size");
  const int64_t size = truncated(lua_tonumber(lua, -1));
  lua_pop(lua, 1);
  return size;
}

int unpack_struct(lua_State* lua) {
  struct_format field(lua);
  const auto data = text_argument(lua, 2);
  const int64_t start = truncated(luaL_optnumber(lua, 3, 1));
  luaL_argcheck(lua, start >= 1, 3, "offset must be 1 or greater");
  lua_settop(lua, 2);
  size_t at = start - 1;
  while (field.next()) {
    luaL_checkstack(lua, 2, "too many results");
    at += field.padding_at(at);
    size_t size = field.letter() == 'c' && field.size() == 0 ? pop_size(lua) : field.size();
    luaL_argcheck(lua, at <= data.size() && size <= data.size() - at, 2, "data string too short");
    if (field.letter() == 's') size = data.substr(at).find('\0');
    if (size == std::string_view::npos) fail(lua, "unfinished string in data");
    if (field.is_text())
      push(lua, data.substr(at, size));
    else if (field.letter() != 'x')
      lua_pushnumber(lua, field.read_number(data.substr(at)));
    at += field.letter() == 's' ? size + 1 : size;
  }
  lua_pushnumber(lua, static_cast<double>(at + 1));
  return lua_gettop(lua) - 2;
}

int size_of_struct(lua_State* lua) {
  size_t size = 0;
  for (struct_format field(lua); field.next(); size += field.padding_at(size) + field.size()) {
    luaL_argcheck(lua, field.letter() != 's', 1, "option 's' has no fixed size");
    luaL_argcheck(lua, field.letter() != 'c' || field.size() > 0, 1,
                  "option 'c0' has no fixed size");
  }
  lua_pushnumber(lua, static_cast<double>(size));
  return 1;
}

}  // namespace

void add_struct_functions(lua_State* lua) {
  set_functions(lua, {{"pack", pack_struct}, {"unpack", unpack_struct}, {"size", size_of_struct}});
}

}  // namespace troupe::lua
