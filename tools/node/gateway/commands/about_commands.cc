// COMMAND: what clients ask about the commands.
#include <bit>
#include <vector>

#include "tools/node/gateway/commands/local_commands.h"
#include "tools/node/gateway/commands/translate.h"
#include "tools/node/resp/writer.h"

namespace troupe::redis {
namespace {

// A command as Redis 7 describes it, without tips, key specifications and subcommands.
void append_info(const kv::command& d, std::string& out) {
  resp::append_array(out, 10);
  resp::append_bulk(out, d.name);
  resp::append_integer(out, d.arity);
  std::string flags;
  uint64_t count = 0;
  const auto add_flag = [&](bool has, std::string_view flag) {
    if (has) {
      flags.append("+").append(flag).append("\r\n");
      ++count;
    }
  };
  add_flag(d.is_in(in("write")), "write");
  add_flag(d.is_in(in("read")), "readonly");
  add_flag(d.is_in(in("admin")), "admin");
  add_flag(d.is_in(in("fast")), "fast");
  add_flag(d.is.always, "no_auth");
  add_flag(d.keys.counted != 0 || d.keys.streams || !d.keys.behind.empty(), "movablekeys");
  resp::append_array(out, count);
  out += flags;
  resp::append_integer(out, d.keys.first);
  resp::append_integer(out, d.keys.last);
  resp::append_integer(out, d.keys.first == 0 ? 0 : d.keys.step);
  resp::append_array(out, std::popcount(d.categories));
  for (size_t i = 0; i < std::size(kv::categories); ++i)
    if (d.is_in(uint32_t{1} << i)) out.append("+@").append(kv::categories[i]).append("\r\n");
  for (int i = 0; i < 3; ++i) out += resp::empty_array_reply;
}

void append_keys(words command, std::string& out) {
  const kv::command* r = kv::find_command(command[0]);
  if (r == nullptr) return resp::append_error(out, "ERR Invalid command specified");
  if (!r->fits(command.size()))
    return resp::append_error(out, "ERR Invalid number of arguments specified for command");
  std::string keys;
  uint64_t count = 0;
  kv::each_key(*find_permission(command), command, [&](size_t at, key_use) {
    resp::append_bulk(keys, command[at]);
    ++count;
    return true;
  });
  if (count == 0) return resp::append_error(out, "ERR The command has no key arguments");
  resp::append_array(out, count);
  out += keys;
}

void on_command(gateway_call& c) {
  const std::string_view what = c.args.size() > 1 ? c.args[1] : "info";
  std::vector<const kv::command*> all;
  for (const kv::command& one : kv::all_commands())
    if (!one.is_subcommand()) all.push_back(&one);
  if (same_word(what, "count")) {
    resp::append_integer(c.out.bytes, static_cast<int64_t>(all.size()));
  } else if (same_word(what, "list") && c.args.size() == 2) {
    resp::append_array(c.out.bytes, all.size());
    for (const kv::command* r : all) resp::append_bulk(c.out.bytes, r->name);
  } else if (same_word(what, "docs")) {
    append_map(c.who, 0, c.out.bytes);  // clients only show these to people
  } else if (same_word(what, "getkeys")) {
    append_keys(c.args.subspan(2), c.out.bytes);
  } else if (!same_word(what, "info")) {
    on_unknown_subcommand(c);
  } else if (c.args.size() <= 2) {
    resp::append_array(c.out.bytes, all.size());
    for (const kv::command* r : all) append_info(*r, c.out.bytes);
  } else {
    resp::append_array(c.out.bytes, c.args.size() - 2);
    for (const auto name : c.args.subspan(2)) {
      const kv::command* found = kv::find_command(name);
      if (found != nullptr)
        append_info(*found, c.out.bytes);
      else
        append_nil(c.who, c.out.bytes);
    }
  }
}

constexpr kv::command table[] = {
    {{"command", -1, slow_connection}, on_command},
    {{"command|count", 2, slow_connection}, on_command},
    {{"command|docs", -2, slow_connection}, on_command},
    {{"command|info", -2, slow_connection}, on_command},
    {{"command|list", -2, slow_connection}, on_command},
    {{"command|getkeys", -4, slow_connection}, on_command},
};
const kv::registration of_commands{table};

}  // namespace
}  // namespace troupe::redis
