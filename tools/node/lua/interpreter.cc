#include "tools/node/lua/interpreter.h"

#include <functional>
#include <unordered_map>
#include <utility>

#include <openssl/sha.h>
#include <xxhash.h>

#include "tools/node/lua/compiler.h"
#include "tools/node/lua/libraries.h"
#include "tools/node/lua/replies.h"
#include "tools/node/lua/values.h"
#include "tools/node/resp/writer.h"

namespace troupe::lua {
namespace {

constexpr size_t most_cached_scripts = 2048;
constexpr size_t most_cached_bytes = 4 << 20;
constexpr size_t most_kept_text = 1 << 20;

// Sets a field of the table on top.
void set_strings(lua_State* lua, const char* name, std::span<const std::string_view> strings) {
  lua_createtable(lua, static_cast<int>(strings.size()), 0);
  int index = 0;
  for (const std::string_view s : strings) {
    push(lua, s);
    lua_rawseti(lua, -2, ++index);
  }
  lua_setfield(lua, -2, name);
}

// The message handler: only now is the line of the script still on the stack.
int note_line(lua_State* lua) {
  lua_Debug frame{};
  for (int level = 1; level < 16 && lua_getstack(lua, level, &frame) != 0; ++level) {
    lua_getinfo(lua, "Sl", &frame);
    if (std::string_view(frame.source) != chunk_name) continue;
    shared_as<int>(lua) = frame.currentline;
    break;
  }
  return 1;
}

// LuaJIT drops the frame of a function that ends in `return f()`, so an error in `f` may have no
// line. Mostly it is this one.
int line_of_last_return(std::string_view source) {
  const auto before = source.substr(0, source.rfind("return"));
  return 1 + static_cast<int>(std::count(before.begin(), before.end(), '\n'));
}

// Of the error on top.
void describe_error(lua_State* lua, std::string& text) {
  const int error = lua_gettop(lua);
  if (lua_istable(lua, error)) {
    text = push_field(lua, error, "err") == LUA_TSTRING ? text_at(lua, -1) : "ERR unknown error";
    return;
  }
  text = "ERR ";
  if (lua_isstring(lua, error) != 0)
    text += text_at(lua, error);
  else if (lua_isboolean(lua, error))
    text += lua_toboolean(lua, error) != 0 ? "true" : "false";
  else
    text += luaL_typename(lua, error);
}

}  // namespace

// A Lua state and the scripts compiled in it. It is replaced as a whole, also when its cache is
// full.
class interpreter::engine {
 public:
  explicit engine(const limits& l) : box_(l) {}

  outcome run(const script_call& c, command_handler handler) {
    call_.handler = &handler;
    call_.protocol = 2;
    seed_random(call_, c.seed);
    outcome result;
    if (const char* why = box_.enter([&](lua_State* lua) { run_inside(lua, c, result.reply); })) {
      result = {.aborted = true};
      resp::append_error(result.reply, why);
    }
    return result;
  }

  bool worn_out() const {
    return has_ffi_ || box_.bloated() || functions_.size() > most_cached_scripts ||
           cached_bytes_ > most_cached_bytes || call_.text.capacity() > most_kept_text;
  }

 private:
  struct source_hash {
    using is_transparent = void;
    size_t operator()(std::string_view s) const { return XXH3_64bits(s.data(), s.size()); }
  };

  void prepare(lua_State* lua) {
    push_globals(lua, call_);
    globals_ = luaL_ref(lua, LUA_REGISTRYINDEX);
    lua_pushlightuserdata(lua, &error_line_);
    lua_pushcclosure(lua, note_line, 1);
    message_handler_ = luaL_ref(lua, LUA_REGISTRYINDEX);
  }

  // If it fails, the error is in `call_.text`.
  bool push_function(lua_State* lua, std::string_view source) {
    if (const auto cached = functions_.find(source); cached != functions_.end()) {
      lua_rawgeti(lua, LUA_REGISTRYINDEX, cached->second);
      return true;
    }
    if (!compile(lua, source, call_.text)) {
      has_ffi_ = has_loaded_ffi(lua);
      return false;
    }
    lua_pushvalue(lua, -1);
    const int reference = luaL_ref(lua, LUA_REGISTRYINDEX);
    functions_.emplace(source, reference);
    cached_bytes_ += source.size();
    return true;
  }

  void run_inside(lua_State* lua, const script_call& c, std::string& reply) {
    if (globals_ == LUA_NOREF) prepare(lua);
    lua_rawgeti(lua, LUA_REGISTRYINDEX, globals_);
    set_strings(lua, "KEYS", c.keys);
    set_strings(lua, "ARGV", c.args);
    lua_rawgeti(lua, LUA_REGISTRYINDEX, message_handler_);
    if (push_function(lua, c.source)) {
      error_line_ = 0;
      const int status = lua_pcall(lua, 0, 1, -2);
      box_.check_status(status);
      if (status == 0) return pop_reply(lua, call_.protocol, reply);
      describe_error(lua, call_.text);
      const int line = error_line_ > 0 ? error_line_ : line_of_last_return(c.source);
      call_.text += " script: " + sha1_hex(c.source) + ", on " + chunk_name + ":" +
                    std::to_string(line) + ".";
    }
    if (call_.text.size() > box_.allowed().reply) box_.end(reply_too_long);
    resp::append_error(reply, call_.text);
  }

  sandbox box_;
  call_state call_;
  int error_line_ = 0;
  bool has_ffi_ = false;
  size_t cached_bytes_ = 0;
  // These numbers are references into Lua's registry.
  int globals_ = LUA_NOREF;
  int message_handler_ = LUA_NOREF;
  std::unordered_map<std::string, int, source_hash, std::equal_to<>> functions_;
};

interpreter::interpreter(limits l) : limits_(l) {}
interpreter::interpreter(interpreter&&) noexcept = default;
interpreter& interpreter::operator=(interpreter&&) noexcept = default;
interpreter::~interpreter() = default;

outcome interpreter::run(const script_call& c, command_handler handler) {
  if (!engine_) engine_ = std::make_unique<engine>(limits_);
  outcome result = engine_->run(c, handler);
  if (result.aborted || engine_->worn_out()) engine_.reset();
  return result;
}

std::string check(std::string_view source) {
  std::string error;
  sandbox box(limits{});
  if (const char* why = box.enter([&](lua_State* lua) { compile(lua, source, error); })) return why;
  return error;
}

std::string sha1_hex(std::string_view bytes) {
  constexpr std::string_view digits = "0123456789abcdef";
  std::array<unsigned char, SHA_DIGEST_LENGTH> sum{};
  SHA1(reinterpret_cast<const unsigned char*>(bytes.data()), bytes.size(), sum.data());
  std::string hex;
  for (const unsigned char byte : sum) hex.append({digits[byte / 16], digits[byte % 16]});
  return hex;
}

}  // namespace troupe::lua
