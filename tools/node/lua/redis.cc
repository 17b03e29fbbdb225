// The library `redis`.
#include "tools/node/lua/libraries.h"
#include "tools/node/lua/replies.h"
#include "tools/node/lua/values.h"
#include "tools/node/resp/reply_form.h"
#include "tools/node/resp/writer.h"

namespace troupe::lua {
namespace {

int push_error(lua_State* lua, std::string_view text) {
  push(lua, text);
  wrap_in_table(lua, "err");
  return 1;
}

int raise_error(lua_State* lua, std::string_view text) {
  push_error(lua, text);
  return lua_error(lua);
}

// Returns null, or why the arguments are no command.
const char* collect_words(lua_State* lua, std::vector<std::string_view>& words) {
  const int count = lua_gettop(lua);
  if (count == 0) return "ERR Please specify at least one argument for this redis lib call";
  words.clear();
  size_t bytes = 0;
  for (int i = 1; i <= count; ++i) {
    if (lua_type(lua, i) == LUA_TNUMBER) {
      push(lua, number_text(lua_tonumber(lua, i), 17).view());
      lua_replace(lua, i);
    }
    if (lua_type(lua, i) != LUA_TSTRING)
      return "ERR Lua redis lib command arguments must be strings or integers";
    words.push_back(text_at(lua, i));
    bytes += words.back().size();
  }
  // One long string, given thousands of times, costs Lua nothing, but the handler may copy it.
  sandbox& box = sandbox::of(lua);
  if (bytes > box.allowed().memory) box.end(out_of_memory);
  return nullptr;
}

// Pushes the reply, and says whether it is no error.
bool run_command(lua_State* lua) {
  auto& call = shared_as<call_state>(lua);
  if (const char* flaw = collect_words(lua, call.words)) {
    push_error(lua, flaw);
    return false;
  }
  sandbox& box = sandbox::of(lua);
  const auto answer = (*call.handler)(call.words);
  if (!answer) box.end(ended_by_handler);
  box.check_time();
  std::string_view reply = *answer;
  if (reply.size() > box.allowed().memory) box.end(out_of_memory);
  if (call.protocol == 3 || resp::is_marked(reply)) {
    call.text.clear();
    resp::append_reply(reply, call.protocol, call.text);
    reply = call.text;
  }
  const bool succeeded = !reply.starts_with('-');
  push_reply(lua, reply);
  return succeeded;
}

int call_or_raise(lua_State* lua) { return run_command(lua) ? 1 : lua_error(lua); }

int call_or_return(lua_State* lua) {
  run_command(lua);
  return 1;
}

constexpr std::string_view not_one_string = "ERR wrong number or type of arguments";

bool has_one_string(lua_State* lua) {
  return lua_gettop(lua) == 1 && lua_type(lua, 1) == LUA_TSTRING;
}

// The first of several words is the kind of the error.
int error_reply(lua_State* lua) {
  if (!has_one_string(lua)) return push_error(lua, not_one_string);
  auto text = text_at(lua, 1);
  if (text.starts_with('-')) text.remove_prefix(1);
  buffer out(lua);
  if (text.find(' ') == std::string_view::npos) out.add("ERR ");
  out.add(text.substr(0, text.find_last_not_of("\r\n") + 1));
  return push_error(lua, out.view());
}

int status_reply(lua_State* lua) {
  if (!has_one_string(lua)) return push_error(lua, not_one_string);
  wrap_in_table(lua, "ok");
  return 1;
}

int digest(lua_State* lua) {
  if (lua_gettop(lua) != 1) return raise_error(lua, "ERR wrong number of arguments");
  std::string& hex = shared_as<call_state>(lua).text;
  hex = sha1_hex(text_at(lua, 1));
  push(lua, hex);
  return 1;
}

bool is_between(lua_State* lua, int index, int64_t low, int64_t high) {
  const int64_t n = truncated(lua_tonumber(lua, index));
  return low <= n && n <= high;
}

int set_protocol(lua_State* lua) {
  if (lua_gettop(lua) != 1) return raise_error(lua, "ERR redis.setresp() requires one argument.");
  if (!is_between(lua, 1, 2, 3)) return raise_error(lua, "ERR RESP version must be 2 or 3.");
  shared_as<call_state>(lua).protocol = static_cast<int>(lua_tonumber(lua, 1));
  return 0;
}

int drop_log_line(lua_State* lua) {
  if (lua_gettop(lua) < 2)
    return raise_error(lua, "ERR redis.log() requires two arguments or more.");
  if (lua_isnumber(lua, 1) == 0)
    return raise_error(lua, "ERR First argument must be a number (log level).");
  return is_between(lua, 1, 0, 3) ? 0 : raise_error(lua, "ERR Invalid debug level.");
}

int ignore_replication_flags(lua_State* lua) {
  if (lua_gettop(lua) != 1) return raise_error(lua, "ERR redis.set_repl() requires two arguments.");
  if (is_between(lua, 1, 0, 3)) return 0;
  return raise_error(
      lua, "ERR Invalid replication flags. Use REPL_AOF, REPL_REPLICA, REPL_ALL or REPL_NONE.");
}

template <int Truth>
int answer_with(lua_State* lua) {
  lua_pushboolean(lua, Truth);
  return 1;
}

}  // namespace

void add_redis_functions(lua_State* lua, call_state& call) {
  set_functions(lua,
                {{"call", call_or_raise},
                 {"pcall", call_or_return},
                 {"error_reply", error_reply},
                 {"status_reply", status_reply},
                 {"sha1hex", digest},
                 {"setresp", set_protocol},
                 {"log", drop_log_line},
                 {"set_repl", ignore_replication_flags},
                 {"replicate_commands", answer_with<1>},
                 {"breakpoint", answer_with<0>},
                 {"debug", [](lua_State*) { return 0; }}},
                &call);
  const std::initializer_list<std::pair<const char*, int>> constants = {
      {"LOG_DEBUG", 0},  {"LOG_VERBOSE", 1},
      {"LOG_NOTICE", 2}, {"LOG_WARNING", 3},
      {"REPL_NONE", 0},  {"REPL_AOF", 1},
      {"REPL_SLAVE", 2}, {"REPL_REPLICA", 2},
      {"REPL_ALL", 3},   {"REDIS_VERSION_NUM", 0x070400}};
  for (const auto& [name, value] : constants) {
    lua_pushinteger(lua, value);
    lua_setfield(lua, -2, name);
  }
  lua_pushliteral(lua, "7.4.0");
  lua_setfield(lua, -2, "REDIS_VERSION");
}

}  // namespace troupe::lua
