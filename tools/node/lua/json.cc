// The library `cjson`, with the settings that it has in Redis.
#include <strings.h>

#include <cmath>
#include <utility>

#include "tools/node/lua/key_order.h"
#include "tools/node/lua/libraries.h"
#include "tools/node/lua/values.h"

namespace troupe::lua {
namespace {

constexpr int deepest_json = 1000;
// The bytes that have a short escape, and the letters of those.
constexpr std::string_view escaped_bytes = "\"\\/\b\f\n\r\t";
constexpr std::string_view escape_letters = "\"\\/bfnrt";

class json_encoder {
 public:
  explicit json_encoder(lua_State* lua) : lua_(lua), box_(sandbox::of(lua)), out_(lua) {}

  std::string_view text() const { return out_.view(); }

  // Writes the value on top and pops it.
  void write(int depth) {
    box_.spend(16);
    const int value = lua_gettop(lua_);
    const int type = lua_type(lua_, value);
    if (type == LUA_TSTRING)
      write_string(text_at(lua_, value));
    else if (type == LUA_TNUMBER)
      write_number(value);
    else if (type == LUA_TBOOLEAN)
      out_.add(lua_toboolean(lua_, value) != 0 ? "true" : "false");
    else if (type == LUA_TTABLE)
      write_table(value, depth + 1);
    else if (type == LUA_TNIL || type == LUA_TLIGHTUSERDATA)
      out_.add("null");
    else
      refuse(value, "type not supported");
    lua_pop(lua_, 1);
  }

 private:
  [[noreturn]] void refuse(int value, const char* why) {
    fail(lua_, "Cannot serialise %s: %s", luaL_typename(lua_, value), why);
  }

  void write_number(int value) {
    const double n = lua_tonumber(lua_, value);
    if (!std::isfinite(n)) refuse(value, "must not be NaN or Inf");
    out_.add(number_text(n, 14).view());
  }

  void write_string(std::string_view s) {
    constexpr std::string_view hex = "0123456789abcdef";
    box_.spend(s.size());
    out_.add('"');
    for (const char c : s) {
      const auto byte = static_cast<unsigned char>(c);
      if (byte >= ' ' && byte != 0x7f && c != '"' && c != '\\' && c != '/') {
        out_.add(c);
      } else if (const size_t i = escaped_bytes.find(c); i != std::string_view::npos) {
        out_.add('\\');
        out_.add(escape_letters[i]);
      } else {
        out_.add("\\u00");
        out_.add(hex[byte / 16]);
        out_.add(hex[byte % 16]);
      }
    }
    out_.add('"');
  }

  void write_table(int table, int depth) {
    box_.check_depth();
    if (depth > deepest_json || lua_checkstack(lua_, 6) == 0)
      fail(lua_, "Cannot serialise, excessive nesting (%d)", depth);
    const table_shape shape = shape_of(lua_, table);
    if (shape.count == 0 || !shape.all_indices) return write_object(table, depth);
    if (shape.highest > 10 && shape.highest > 2 * static_cast<double>(shape.count))
      refuse(table, "excessively sparse array");
    for (int i = 1; i <= shape.highest; ++i) {
      out_.add(i == 1 ? '[' : ',');
      lua_rawgeti(lua_, table, i);
      write(depth);
    }
    out_.add(']');
  }

  void write_object(int table, int depth) {
    out_.add('{');
    bool first = true;
    for_each_sorted(lua_, table, [&] {
      if (!std::exchange(first, false)) out_.add(',');
      const int key = lua_gettop(lua_) - 1;
      if (lua_type(lua_, key) == LUA_TSTRING) {
        write_string(text_at(lua_, key));
      } else if (lua_type(lua_, key) == LUA_TNUMBER) {
        out_.add('"');
        write_number(key);
        out_.add('"');
      } else {
        refuse(key, "table key must be a number or string");
      }
      out_.add(':');
      write(depth);
    });
    out_.add('}');
  }

  lua_State* lua_;
  sandbox& box_;
  buffer out_;
};

// Reads one token ahead. A token that is a whole value is pushed when it is read.
class json_decoder {
 public:
  // A zero byte follows the text.
  json_decoder(lua_State* lua, std::string_view text)
      : lua_(lua), box_(sandbox::of(lua)), text_(text), string_(lua) {}

  void push_document() {
    advance();
    push_value(0);
    if (token_ != "T_END") unexpected("the end");
  }

 private:
  [[noreturn]] void unexpected(const char* expected) {
    fail(lua_, "Expected %s but found %s at character %d", expected, token_.data(),
         static_cast<int>(token_begin_ + 1));
  }

  bool skip(std::string_view token) {
    if (token_ != token) return false;
    advance();
    return true;
  }

  void push_value(int depth) {
    if (is_scalar_) return advance();
    const bool is_array = token_ == "T_ARR_BEGIN";
    if (!is_array && token_ != "T_OBJ_BEGIN") unexpected("value");
    box_.check_depth();
    if (depth == deepest_json || lua_checkstack(lua_, 6) == 0)
      fail(lua_, "Found too many nested data structures (%d) at character %d", depth + 1,
           static_cast<int>(at_));
    lua_newtable(lua_);
    const int table = lua_gettop(lua_);
    const std::string_view closer = is_array ? "T_ARR_END" : "T_OBJ_END";
    advance();
    for (int i = 1; token_ != closer; ++i) {
      if (i > 1 && !skip("T_COMMA"))
        unexpected(is_array ? "comma or array end" : "comma or object end");
      if (!is_array) push_key();
      push_value(depth + 1);
      // The token ahead may have been pushed too, but then it is an error.
      if (is_scalar_) continue;
      if (is_array)
        lua_rawseti(lua_, table, i);
      else
        lua_rawset(lua_, table);
    }
    advance();
  }

  void push_key() {
    if (!skip("T_STRING")) unexpected("object key string");
    if (!skip("T_COLON")) unexpected("colon");
  }

  // A token is known by the name that error messages give it; a flaw is a token too.
  void advance() {
    static constexpr std::array punctuation = {"T_OBJ_BEGIN", "T_OBJ_END", "T_ARR_BEGIN",
                                               "T_ARR_END",   "T_COLON",   "T_COMMA"};
    box_.spend(16);
    token_begin_ = at_ = std::min(text_.find_first_not_of(" \t\r\n", at_), text_.size());
    const int top = lua_gettop(lua_);
    if (at_ == text_.size()) {
      token_ = "T_END";
    } else if (const size_t i = std::string_view("{}[]:,").find(text_[at_]); i < 6) {
      token_ = punctuation[i];
      ++at_;
    } else {
      token_ = read_scalar();
    }
    is_scalar_ = lua_gettop(lua_) > top;
  }

  bool read(std::string_view word) {
    if (!text_.substr(at_).starts_with(word)) return false;
    at_ += word.size();
    return true;
  }

  const char* read_scalar() {
    if (read("\"")) return read_string();
    if (read("null")) {
      lua_pushlightuserdata(lua_, nullptr);
      return "T_NULL";
    }
    if (const bool truth = read("true"); truth || read("false")) {
      lua_pushboolean(lua_, truth ? 1 : 0);
      return "T_BOOLEAN";
    }
    const char* begin = text_.data() + at_;
    if (std::string_view("+-0123456789").find(*begin) == std::string_view::npos &&
        strncasecmp(begin, "inf", 3) != 0 && strncasecmp(begin, "nan", 3) != 0)
      return "invalid token";
    char* end = nullptr;
    const double n = std::strtod(begin, &end);
    if (end == begin) return "invalid number";
    at_ += end - begin;
    lua_pushnumber(lua_, n);
    return "T_NUMBER";
  }

  const char* read_string() {
    string_.clear();
    while (at_ == text_.size() || text_[at_] != '"') {
      box_.spend(1);
      const size_t begin = at_;
      const char* flaw = at_ == text_.size() ? "unexpected end of string" : read_character();
      if (flaw == nullptr) continue;
      token_begin_ = begin;
      return flaw;
    }
    ++at_;
    push(lua_, string_.view());
    return "T_STRING";
  }

  // Returns null or the flaw.
  const char* read_character() {
    if (text_[at_] != '\\') {
      string_.add(text_[at_++]);
      return nullptr;
    }
    if (read("\\u")) return read_code_point() ? nullptr : "invalid unicode escape code";
    const size_t i = escape_letters.find(text_.data()[at_ + 1]);
    if (i == std::string_view::npos) return "invalid escape code";
    string_.add(escaped_bytes[i]);
    at_ += 2;
    return nullptr;
  }

  bool read_code_unit(uint32_t& unit) {
    const auto digits = text_.substr(at_, 4);
    at_ += digits.size();
    return std::from_chars(digits.begin(), digits.end(), unit, 16).ptr - digits.begin() == 4;
  }

  bool read_code_point() {
    const auto is_half = [](uint32_t unit, uint32_t first) { return unit - first < 0x400; };
    uint32_t point = 0;
    if (!read_code_unit(point) || is_half(point, 0xdc00)) return false;
    if (is_half(point, 0xd800)) {
      uint32_t low = 0;
      if (!read("\\u") || !read_code_unit(low) || !is_half(low, 0xdc00)) return false;
      point = 0x10000 + ((point - 0xd800) << 10) + (low - 0xdc00);
    }
    constexpr std::array<uint32_t, 4> utf8_leads = {0, 0xc0, 0xe0, 0xf0};
    int more = point < 0x80 ? 0 : point < 0x800 ? 1 : point < 0x10000 ? 2 : 3;
    string_.add(static_cast<char>(utf8_leads[more] | point >> (6 * more)));
    while (more-- > 0) string_.add(static_cast<char>(0x80 | (point >> (6 * more) & 0x3f)));
    return true;
  }

  lua_State* lua_;
  sandbox& box_;
  std::string_view text_;
  buffer string_;
  size_t at_ = 0;
  std::string_view token_;
  size_t token_begin_ = 0;
  bool is_scalar_ = false;
};

int encode_json(lua_State* lua) {
  luaL_argcheck(lua, lua_gettop(lua) == 1, 1, "expected 1 argument");
  json_encoder encoder(lua);
  lua_pushvalue(lua, 1);
  encoder.write(0);
  push(lua, encoder.text());
  return 1;
}

int decode_json(lua_State* lua) {
  luaL_argcheck(lua, lua_gettop(lua) == 1, 1, "expected 1 argument");
  json_decoder(lua, text_argument(lua, 1)).push_document();
  return 1;
}

}  // namespace

void add_json_functions(lua_State* lua) {
  set_functions(lua, {{"encode", encode_json}, {"decode", decode_json}});
  lua_pushlightuserdata(lua, nullptr);
  lua_setfield(lua, -2, "null");
}

}  // namespace troupe::lua
