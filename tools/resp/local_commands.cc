#include "tools/resp/local_commands.h"

#include <algorithm>

#include "tools/kv/command.h"
#include "tools/kv/glob.h"
#include "tools/kv/reply.h"
#include "tools/resp/user_commands.h"

namespace troupe::resp {
namespace {

using kv::append_array;
using kv::append_bulk;
using kv::append_error;
using kv::append_integer;

bool is_client_name(std::string_view name) {
  return std::ranges::all_of(name, [](char c) { return c > ' ' && c <= '~'; });
}

// Returns whether the name was accepted.
bool set_name(std::string_view name, client& who, std::string& out) {
  if (!is_client_name(name) || name.size() > 256) {
    append_error(out,
                 "ERR Client names cannot contain spaces, newlines or special characters, nor be "
                 "longer than 256 bytes.");
    return false;
  }
  who.name = name;
  return true;
}

// Applies what follows the version in HELLO: AUTH user password, and SETNAME name. Returns whether
// all of it was accepted.
bool apply_hello_options(words options, client& who, std::string& out) {
  while (!options.empty()) {
    const bool logs_in = same_word(options[0], "auth") && options.size() >= 3;
    const bool names = same_word(options[0], "setname") && options.size() >= 2;
    if (!logs_in && !names) {
      append_error(out, "ERR Syntax error in HELLO option '" + shown(options[0]) + "'");
      return false;
    }
    if (logs_in && !log_in(options[1], options[2], who, out)) return false;
    if (names && !set_name(options[1], who, out)) return false;
    options = options.subspan(logs_in ? 3 : 2);
  }
  if (who.rights.who() != nullptr) return true;
  append_error(out,
               "NOAUTH HELLO must be called with the client already authenticated, otherwise the "
               "HELLO AUTH <user> <pass> option can be used to authenticate the client and select "
               "the RESP protocol version at the same time");
  return false;
}

}  // namespace

void append_unknown_subcommand(std::string_view command, std::string_view word, std::string& out) {
  append_error(out,
               "ERR unknown subcommand '" + shown(word) + "' of '" + std::string(command) + "'");
}

void append_wrong_number(std::string_view command, std::string& out) {
  append_error(out, "ERR wrong number of arguments for '" + std::string(command) + "' command");
}

void append_map(const client& who, uint64_t pairs, std::string& out) {
  if (who.protocol == 2) return append_array(out, 2 * pairs);
  out += "%" + std::to_string(pairs) + "\r\n";
}

void append_nil(const client& who, std::string& out) {
  out += who.protocol == 2 ? kv::nil_reply : "_\r\n";
}

std::string shown(std::string_view text) { return std::string(text.substr(0, 128)); }

bool on_quit(words, client&, std::string& out) {
  out += kv::ok_reply;
  return true;
}

bool on_ping(words command, client&, std::string& out) {
  if (command.size() > 2)
    append_wrong_number("ping", out);
  else if (command.size() == 2)
    append_bulk(out, command[1]);
  else
    out += "+PONG\r\n";
  return false;
}

bool on_echo(words command, client&, std::string& out) {
  append_bulk(out, command[1]);
  return false;
}

bool on_reset(words, client& who, std::string& out) {
  who.name.clear();
  who.protocol = 2;
  who.rights.log_out();
  out += "+RESET\r\n";
  return false;
}

bool on_select(words command, client&, std::string& out) {
  int64_t n = 0;
  if (!kv::parse_integer(command[1], n))
    append_error(out, kv::not_an_integer);
  else if (n != 0)
    append_error(out, "ERR DB index is out of range");
  else
    out += kv::ok_reply;
  return false;
}

bool on_hello(words command, client& who, std::string& out) {
  int64_t version = who.protocol;
  if (command.size() > 1 && !kv::parse_integer(command[1], version)) {
    append_error(out, "ERR Protocol version is not an integer or out of range");
    return false;
  }
  if (version != 2 && version != 3) {
    append_error(out, "NOPROTO unsupported protocol version");
    return false;
  }
  if (!apply_hello_options(command.subspan(std::min<size_t>(command.size(), 2)), who, out))
    return false;
  who.protocol = static_cast<int>(version);
  append_map(who, 7, out);
  append_bulk(out, "server");
  append_bulk(out, "redis");
  append_bulk(out, "version");
  append_bulk(out, redis_version);
  append_bulk(out, "proto");
  append_integer(out, version);
  append_bulk(out, "id");
  append_integer(out, static_cast<int64_t>(who.id));
  append_bulk(out, "mode");
  append_bulk(out, "standalone");
  append_bulk(out, "role");
  append_bulk(out, "master");
  append_bulk(out, "modules");
  append_array(out, 0);
  return false;
}

bool on_client(words command, client& who, std::string& out) {
  const std::string_view what = command[1];
  if (same_word(what, "id")) {
    append_integer(out, static_cast<int64_t>(who.id));
  } else if (same_word(what, "getname")) {
    who.name.empty() ? append_nil(who, out) : append_bulk(out, who.name);
  } else if (same_word(what, "setname")) {
    if (set_name(command[2], who, out)) out += kv::ok_reply;
  } else if (same_word(what, "setinfo") || same_word(what, "no-evict") ||
             same_word(what, "no-touch")) {
    out += kv::ok_reply;
  } else {
    append_unknown_subcommand("client", what, out);
  }
  return false;
}

bool on_config(words command, client& who, std::string& out) {
  if (!same_word(command[1], "get")) {
    append_unknown_subcommand("config", command[1], out);
    return false;
  }
  // redis-benchmark and monitors ask for these.
  struct setting {
    std::string_view name;
    std::string_view value;
  };
  static constexpr setting settings[] = {{"save", ""},
                                         {"appendonly", "yes"},
                                         {"databases", "1"},
                                         {"maxmemory", "0"},
                                         {"maxmemory-policy", "noeviction"},
                                         {"timeout", "0"}};
  std::string found;
  uint64_t pairs = 0;
  for (const setting& s : settings) {
    const auto names_it = [&](std::string_view word) {
      return word.size() <= kv::max_pattern_bytes && kv::glob_match(lower(word), s.name);
    };
    if (std::ranges::none_of(command.subspan(2), names_it)) continue;
    append_bulk(found, s.name);
    append_bulk(found, s.value);
    ++pairs;
  }
  append_map(who, pairs, out);
  out += found;
  return false;
}

}  // namespace troupe::resp
