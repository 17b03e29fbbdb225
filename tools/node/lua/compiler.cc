#include "tools/node/lua/compiler.h"

#include "tools/node/lua/dialect.h"
#include "tools/node/lua/values.h"
#include "tools/node/resp/text.h"

namespace troupe::lua {
namespace {

struct shebang {
  size_t size = 0;  // without the line end, so that line numbers stay right
  bool no_writes = false;
  bool allow_oom = false;
  std::string_view error;
  std::string_view culprit;  // follows the error's text
};

shebang read_shebang(std::string_view source) {
  constexpr std::string_view spaces = " \t\r\v\f";
  if (!source.starts_with("#!")) return {};
  shebang found{.size = source.find('\n')};
  if (found.size == std::string_view::npos) return {.error = "ERR Invalid script shebang"};
  auto line = source.substr(0, found.size);
  if (line.find_first_of("\"'") != std::string_view::npos)
    return {.error = "ERR Invalid engine in script shebang"};
  if (const auto engine = next_word(line, spaces); engine != "#!lua")
    return {.error = "ERR Unexpected engine in script shebang: ", .culprit = engine};
  for (auto option = next_word(line, spaces); !option.empty(); option = next_word(line, spaces)) {
    if (!option.starts_with("flags="))
      return {.error = "ERR Unknown lua shebang option: ", .culprit = option};
    const auto flags = option.substr(option.find('=') + 1);
    for (size_t at = 0; !flags.empty() && at <= flags.size();) {
      const auto flag = flags.substr(at, flags.find(',', at) - at);
      at += flag.size() + 1;
      if (flag == "no-writes")
        found.no_writes = true;
      else if (flag == "allow-oom")
        found.allow_oom = true;
      else if (flag != "allow-stale" && flag != "no-cluster" && flag != "allow-cross-slot-keys")
        return {.error = "ERR Unexpected flag in script shebang: ", .culprit = flag};
    }
  }
  return found;
}

// Feeds the parser in pieces, because it takes quadratic time for some sources, recurses, and runs
// no hook.
struct source_reader {
  std::string_view rest;
  // After a space, LuaJIT looks for neither bytecode nor a shebang of its own.
  std::string_view piece = " ";

  static const char* read(lua_State* lua, void* data, size_t* size) {
    auto& self = *static_cast<source_reader*>(data);
    sandbox::of(lua).check_time();
    sandbox::of(lua).check_depth();
    const auto given = self.piece;
    self.piece = self.rest.substr(0, 256);
    self.rest.remove_prefix(self.piece.size());
    *size = given.size();
    return given.data();
  }
};

// Pushes the function or an error, and says which.
bool load(lua_State* lua, std::string_view source) {
  source_reader reader{source};
  const int status = lua_loadx(lua, source_reader::read, &reader, chunk_name, "t");
  sandbox::of(lua).check_status(status);
  return status == 0;
}

// Falls back on the source as it was written, which also gives the right text for an error.
bool load_rewritten(lua_State* lua, std::string_view source, std::string& rewritten) {
  rewritten = for_luajit(source);
  if (load(lua, rewritten)) return true;
  lua_pop(lua, 1);
  return load(lua, source);
}

}  // namespace

bool declares_no_writes(std::string_view source) { return read_shebang(source).no_writes; }

bool declares_allow_oom(std::string_view source) { return read_shebang(source).allow_oom; }

bool has_loaded_ffi(lua_State* lua) {
  const int top = lua_gettop(lua);
  const bool loaded = push_field(lua, LUA_REGISTRYINDEX, "_LOADED") == LUA_TTABLE &&
                      push_field(lua, top + 1, "ffi") != LUA_TNIL;
  lua_settop(lua, top);
  return loaded;
}

bool compile(lua_State* lua, std::string_view source, std::string& error) {
  const shebang first_line = read_shebang(source);
  if (!first_line.error.empty()) {
    error.assign(first_line.error).append(first_line.culprit);
    return false;
  }
  // The FFI registers itself only if this table exists.
  luaL_findtable(lua, LUA_REGISTRYINDEX, "_LOADED", 0);
  lua_pop(lua, 1);
  // No string of our own may be on the stack (sandbox.h).
  const bool loaded = load_rewritten(lua, source.substr(first_line.size), /*rewritten=*/error);
  error.clear();
  if (loaded && !has_loaded_ffi(lua)) return true;
  error = "ERR Error compiling script (new function): ";
  error += loaded ? "user_script: malformed number" : text_at(lua, -1);
  lua_pop(lua, 1);
  return false;
}

}  // namespace troupe::lua
