#include "tools/kv/busiest.h"

#include <algorithm>
#include <vector>

#include "tools/kv/functions.h"

namespace troupe::kv {
namespace {

// The command that clients know; of several that the log does not tell apart, the most general one.
// Empty: it is only a part of others.
std::string_view name_of(op what) {
  static constexpr std::string_view writes[] = {
      "",       "set",     "getset", "del",      "incrby", "append", "mset",    "flushall",
      "cas",    "cas",     "",       "session",  "set",    "expire", "persist", "getex",
      "getdel", "delifeq", "msetnx", "setrange", "",       "",
  };
  static constexpr std::string_view queries[] = {
      "get",      "exists", "strlen", "mget", "dbsize", "scan", "ttl",
      "getrange", "type",   "watch",  "",     "",       "time",
  };
  const auto n = static_cast<uint8_t>(what);
  if (is_write(what)) return n < std::size(writes) ? writes[n] : "";
  return n - 128u < std::size(queries) ? queries[n - 128] : "";
}

struct names {
  std::string_view command, key;
};

// Of a command of functions.h.
names names_in(arguments args) {
  std::vector<std::string_view> words;
  while (!args.done()) words.push_back(args.take());
  const auto* const f = find_function(words[0]);
  if (f == nullptr) return {};
  names found{f->name, {}};
  each_key(*f, words, [&](size_t at, key_use) { return found.key = words[at], false; });
  return found;
}

names names_of(const command& c) {
  if (c.what == op::call || c.what == op::ask) return names_in(c.args);
  arguments args = c.args;
  const auto first = args.take();
  if (c.what == op::wait) return names_in(args);
  return {name_of(c.what), c.what == op::scan ? std::string_view() : first};
}

}  // namespace

void busiest::begin(int64_t name) {
  name_ = name;
  commands_.clear();
  keys_.clear();
  counted_ = 0;
  left_ = most_commands;
}

void busiest::count(const command& c) {
  const auto [command, key] = names_of(c);
  if (command.empty()) return;
  --left_;
  ++counted_;
  ++commands_[std::string(command)];
  if (!key.empty()) ++keys_[std::string(key.substr(0, key_bytes))];
}

std::string busiest::told(const counts& all) const {
  std::vector<std::pair<int64_t, std::string_view>> sorted;
  for (const auto& [name, count] : all) sorted.emplace_back(-count, name);
  std::ranges::sort(sorted);
  if (sorted.size() > most_told) sorted.resize(most_told);
  std::string bytes;
  const auto add = [&](std::string_view argument) { append_arguments({&argument, 1}, bytes); };
  add(std::to_string(counted_));
  for (const auto& [count, name] : sorted) add(name), add(std::to_string(-count));
  return bytes;
}

}  // namespace troupe::kv
