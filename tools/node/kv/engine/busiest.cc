#include "tools/node/kv/engine/busiest.h"

#include <algorithm>
#include <vector>

#include "tools/node/kv/format/entry.h"

namespace troupe::kv {

void busiest::begin(int64_t name) {
  name_ = name;
  commands_.clear();
  keys_.clear();
  counted_ = 0;
  left_ = most_commands;
}

void busiest::count(const invocation& i) {
  std::string_view key;
  each_key(*i.what, i.args, [&](size_t at, key_use) {
    key = i.args[at];
    return false;
  });
  see(i.what->name, key);
}

void busiest::see(std::string_view command, std::string_view key) {
  if (left_ == 0) return;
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
  for (const auto& [count, name] : sorted) {
    add(name);
    add(std::to_string(-count));
  }
  return bytes;
}

}  // namespace troupe::kv
