// The commands that clients send when they connect, and those that redis-cli and redis-benchmark
// send before they start.
#include "tools/node/gateway/commands/local_commands.h"

#include <algorithm>

#include "tools/node/kv/format/entry.h"
#include "tools/node/resp/writer.h"

namespace troupe::redis {
namespace {

bool is_client_name(std::string_view name) {
  return std::ranges::all_of(name, [](char c) { return c > ' ' && c <= '~'; });
}

// Returns an error, or nothing.
std::string_view set_name(std::string_view name, client& who) {
  if (!is_client_name(name) || name.size() > 256)
    return "ERR Client names cannot contain spaces, newlines or special characters, nor be "
           "longer than 256 bytes.";
  who.name = name;
  return {};
}

// Applies what follows the version in HELLO: AUTH user password, and SETNAME name. Returns an
// error, or nothing.
std::string apply_hello_options(words options, client& who) {
  while (!options.empty()) {
    if (same_word(options[0], "auth") && options.size() >= 3) {
      if (!who.rights.log_in(options[1], options[2])) return std::string(wrong_password);
      options = options.subspan(3);
    } else if (same_word(options[0], "setname") && options.size() >= 2) {
      if (const auto why = set_name(options[1], who); !why.empty()) return std::string(why);
      options = options.subspan(2);
    } else {
      return "ERR Syntax error in HELLO option '" + shown(options[0]) + "'";
    }
  }
  if (who.rights.who() != nullptr) return {};
  return "NOAUTH HELLO must be called with the client already authenticated, otherwise the "
         "HELLO AUTH <user> <pass> option can be used to authenticate the client and select "
         "the RESP protocol version at the same time";
}

}  // namespace

void on_unknown_subcommand(gateway_call& c) {
  append_error(c.out.bytes,
               "ERR unknown subcommand '" + shown(c.args[1]) + "' of '" + lower(c.args[0]) + "'");
}

void append_wrong_number(std::string_view command, std::string& out) {
  append_error(out, "ERR wrong number of arguments for '" + std::string(command) + "' command");
}

void append_map(const client& who, uint64_t pairs, std::string& out) {
  if (who.protocol == 2) return append_array(out, 2 * pairs);
  out += "%" + std::to_string(pairs) + "\r\n";
}

void append_nil(const client& who, std::string& out) {
  out += who.protocol == 2 ? resp::nil_reply : "_\r\n";
}

std::string shown(std::string_view text) { return std::string(text.substr(0, 128)); }

namespace {

void on_quit(gateway_call& c) {
  c.out.bytes += resp::ok_reply;
  c.out.kind = request_kind::hang_up;
}

void on_ping(gateway_call& c) {
  if (c.args.size() > 2) return append_wrong_number("ping", c.out.bytes);
  const bool subscribed = !c.who.topics.empty() && c.who.protocol == 2;
  if (subscribed) append_array(c.out.bytes, 2), append_bulk(c.out.bytes, "pong");
  if (subscribed || c.args.size() == 2)
    append_bulk(c.out.bytes, c.args.size() == 2 ? c.args[1] : "");
  else
    c.out.bytes += "+PONG\r\n";
}

void on_echo(gateway_call& c) { append_bulk(c.out.bytes, c.args[1]); }

void on_reset(gateway_call& c) {
  c.who.name.clear();
  c.who.protocol = 2;
  c.who.db = 0;
  c.who.rights.log_out();
  c.who.replies = reply_mode::on;
  stop_tracking(c.who);
  c.out.kind = request_kind::reset;
  c.out.bytes += "+RESET\r\n";
}

void on_select(gateway_call& c) {
  int64_t n = 0;
  if (!kv::parse_integer(c.args[1], n))
    append_error(c.out.bytes, kv::not_an_integer);
  else if (n < 0 || n >= kv::database_count)
    append_error(c.out.bytes, kv::no_such_database);
  else
    c.who.db = static_cast<uint8_t>(n), c.out.bytes += resp::ok_reply;
}

void on_hello(gateway_call& c) {
  int64_t version = c.who.protocol;
  if (c.args.size() > 1 && !kv::parse_integer(c.args[1], version))
    return append_error(c.out.bytes, "ERR Protocol version is not an integer or out of range");
  if (version != 2 && version != 3)
    return append_error(c.out.bytes, "NOPROTO unsupported protocol version");
  const auto why = apply_hello_options(c.args.subspan(std::min<size_t>(c.args.size(), 2)), c.who);
  if (!why.empty()) return append_error(c.out.bytes, why);
  c.who.protocol = static_cast<int>(version);
  append_map(c.who, 7, c.out.bytes);
  append_bulk(c.out.bytes, "server");
  append_bulk(c.out.bytes, "redis");
  append_bulk(c.out.bytes, "version");
  append_bulk(c.out.bytes, redis_version);
  append_bulk(c.out.bytes, "proto");
  append_integer(c.out.bytes, version);
  append_bulk(c.out.bytes, "id");
  append_integer(c.out.bytes, static_cast<int64_t>(c.who.id));
  append_bulk(c.out.bytes, "mode");
  append_bulk(c.out.bytes, c.who.shared->is_sentinel ? "sentinel" : "standalone");
  append_bulk(c.out.bytes, "role");
  append_bulk(c.out.bytes, c.who.shared->is_replica ? "replica" : "master");
  append_bulk(c.out.bytes, "modules");
  append_array(c.out.bytes, 0);
}

// The connection drops this reply like the others.
void on_client_reply(gateway_call& c) {
  // It would take effect at once, and silence the transaction that it is part of.
  if (c.who.in_transaction) return refuse(not_in_transaction, c.out);
  reply_mode& mode = c.who.replies;
  if (same_word(c.args[2], "on"))
    mode = reply_mode::on;
  else if (same_word(c.args[2], "off"))
    mode = reply_mode::off;
  else if (!same_word(c.args[2], "skip"))
    return set_error(kv::syntax_error, c.out);
  else if (mode != reply_mode::off)
    mode = reply_mode::skip_next;
  c.out.bytes += resp::ok_reply;
}

void on_client_id(gateway_call& c) { append_integer(c.out.bytes, static_cast<int64_t>(c.who.id)); }

void on_client_info(gateway_call& c) {
  ask_node<admin_request::clients>(c);
  c.out.argument = c.who.id;
}

void on_client_getname(gateway_call& c) {
  c.who.name.empty() ? append_nil(c.who, c.out.bytes) : append_bulk(c.out.bytes, c.who.name);
}

void on_client_setname(gateway_call& c) {
  const auto why = set_name(c.args[2], c.who);
  why.empty() ? answer_ok(c) : append_error(c.out.bytes, why);
}

constexpr kv::command table[] = {
    {{"ping", -1, fast_connection}, on_ping},
    {{"echo", 2, fast_connection}, on_echo},
    {{"select", 2, fast_connection}, on_select},
    {{"quit", -1, fast_connection}, on_quit, {.always = true}},
    {{"reset", 1, fast_connection}, on_reset, {.always = true}},
    {{"hello", -1, fast_connection}, on_hello, {.always = true}},
    {{"client", -2, slow}, on_unknown_subcommand},
    {{"client|id", 2, slow_connection}, on_client_id},
    {{"client|info", 2, slow_connection}, on_client_info},
    {{"client|list", 2, for_admins | in("connection")}, ask_node<admin_request::clients>},
    {{"client|getname", 2, slow_connection}, on_client_getname},
    {{"client|setname", 3, slow_connection}, on_client_setname},
    {{"client|setinfo", 4, slow_connection}, answer_ok},
    {{"client|reply", 3, slow_connection}, on_client_reply},
    {{"client|tracking", -3, slow_connection}, on_client_tracking},
    {{"client|caching", 3, slow_connection}, on_client_caching},
    {{"client|getredir", 2, slow_connection}, on_client_getredir},
    {{"client|trackinginfo", 2, slow_connection}, on_client_trackinginfo},
    {{"client|no-touch", 3, slow_connection}, answer_ok},
    {{"client|no-evict", 3, for_admins | in("connection")}, answer_ok},
    {{"client|kill", -3, for_admins | in("connection")}, pass_words<admin_request::kill>},
    {{"client|unblock", -3, for_admins | in("connection")}, pass_words<admin_request::unblock>},
};
const kv::registration of_connection{table};

}  // namespace
}  // namespace troupe::redis
