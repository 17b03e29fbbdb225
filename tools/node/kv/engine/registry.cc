#include "tools/node/kv/engine/registry.h"

#include <array>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "proto/check.h"
#include "tools/node/kv/format/entry.h"
#include "tools/node/resp/text.h"

namespace troupe::kv {
namespace {

// Never destroyed: threads may use it while the process exits.
std::vector<command>& registered() {
  static auto& rows = *new std::vector<command>();
  return rows;
}

struct name_index {
  name_index() : rows(registered()) {
    TROUPE_CHECK(rows.size() <= max_commands, "each command has an id");
    const auto order = [](const command& c) {
      return std::pair(c.name.substr(0, c.name.find('|')), c.name);
    };
    std::ranges::sort(rows, {}, order);
    for (command& c : rows) {
      c.id = static_cast<uint16_t>(by_name.size());
      const bool is_new = by_name.emplace(c.name, &c).second;
      TROUPE_CHECK(is_new, "a command has one row");
    }
  }

  std::vector<command>& rows;
  absl::flat_hash_map<std::string_view, const command*> by_name;
};

const name_index& names() {
  static const auto& index = *new name_index();
  return index;
}

}  // namespace

registration::registration(std::span<const command> rows) {
  registered().insert(registered().end(), rows.begin(), rows.end());
}

std::span<const command> all_commands() { return names().rows; }

const command* find_command(std::string_view name, std::string_view parent) {
  std::array<char, 32> buffer{};
  if (parent.size() + name.size() >= buffer.size()) return nullptr;
  char* end = std::ranges::copy(parent, buffer.data()).out;
  if (!parent.empty()) *end++ = '|';
  for (const char c : name) {
    if (c == '|') return nullptr;
    *end++ = lower(c);
  }
  const auto& all = names().by_name;
  const auto it = all.find(std::string_view(buffer.data(), end));
  return it == all.end() ? nullptr : it->second;
}

size_t streams_at(words command) {
  size_t at = 1;
  while (at < command.size() && !same_word(command[at], "streams"))
    at += same_word(command[at], "group") ? 3 : 1;
  return std::min(at, command.size());
}

bool each_key(const description& d, words command,
              absl::FunctionRef<bool(size_t position, key_use use)> visit) {
  const auto size = static_cast<int64_t>(command.size());
  const auto& k = d.keys;
  const int64_t last = std::min(size - 1, k.last < 0 ? size + k.last : int64_t{k.last});
  bool first = true;
  const auto next = [&](int64_t at) {
    return visit(static_cast<size_t>(at),
                 std::exchange(first, false) ? d.use : d.use_of_others.value_or(d.use));
  };
  for (int64_t at = k.first; at > 0 && at <= last; at += k.step)
    if (!next(at)) return false;
  for (int64_t at = k.options; !k.behind.empty() && at + 1 < size; ++at)
    for (auto rest = k.behind; !rest.empty();)
      if (same_word(command[at], cut(rest, " ")) && !next(at + 1)) return false;
  const int64_t streams = k.streams ? static_cast<int64_t>(streams_at(command)) + 1 : size;
  for (int64_t at = streams; at < streams + (size - streams) / 2; ++at)
    if (!next(at)) return false;
  int64_t count = 0;
  if (k.counted == 0 || k.counted >= size || !parse_integer(command[k.counted], count)) return true;
  for (int64_t at = k.counted + 1; at < size && count > 0; ++at, --count)
    if (!next(at)) return false;
  return true;
}

}  // namespace troupe::kv
