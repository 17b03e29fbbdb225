#include "tools/resp/permissions.h"

#include <algorithm>
#include <array>

#include <absl/container/flat_hash_map.h>
#include <absl/container/flat_hash_set.h>

#include "tools/resp/text.h"

namespace troupe::resp {
namespace {

// What Redis 7 has beyond the table. Of commands with subcommands, the first line has those that
// are here, with the subcommands that are not.
constexpr std::string_view elsewhere =
    "acl|deluser acl|dryrun acl|genpass acl|help acl|log acl|save acl|setuser client|caching "
    "client|getredir client|help client|kill client|pause client|reply "
    "client|tracking client|trackinginfo client|unblock client|unpause command|getkeysandflags "
    "command|help config|help config|resetstat config|rewrite config|set asking bgrewriteaof "
    "bgsave cluster debug dump eval eval_ro evalsha evalsha_ro failover fcall fcall_ro function "
    "geoadd geodist geohash geopos georadius georadius_ro georadiusbymember georadiusbymember_ro "
    "geosearch geosearchstore lastsave latency lolwut memory migrate module monitor move "
    "object|freq object|help pfadd "
    "pfcount pfdebug pfmerge pfselftest psubscribe psync publish pubsub punsubscribe readonly "
    "readwrite replconf replicaof restore restore-asking role save script shutdown slaveof "
    "slowlog spublish ssubscribe subscribe sunsubscribe swapdb sync unsubscribe wait xack "
    "xadd xautoclaim xclaim xdel xgroup xinfo xlen xpending xrange xread xreadgroup xrevrange "
    "xsetid xtrim";

using name_buffer = std::array<char, 32>;

// The name in lower case, in `buffer`; empty if it is longer than any name of a command.
std::string_view name_of(std::string_view command, std::string_view sub, name_buffer& buffer) {
  const size_t size = command.size() + (sub.empty() ? 0 : 1 + sub.size());
  if (size > buffer.size()) return {};
  const auto to_lower = [](char c) { return lower(c); };
  auto* end = std::ranges::transform(command, buffer.begin(), to_lower).out;
  if (!sub.empty()) {
    *end++ = '|';
    std::ranges::transform(sub, end, to_lower);
  }
  return {buffer.data(), size};
}

const permission* find_by_name(std::string_view name) {
  static const auto& index = *[] {
    auto* map = new absl::flat_hash_map<std::string_view, const permission*>();
    for (const permission& p : permissions()) map->emplace(p.name, &p);
    return map;
  }();
  const auto it = index.find(name);
  return it == index.end() ? nullptr : it->second;
}

// Whether the next permission is that of a subcommand.
bool has_subcommands(const permission& p) {
  const permission* next = &p + 1;
  return next != &*permissions().end() && next->name.size() > p.name.size() &&
         next->name[p.name.size()] == '|' && next->name.starts_with(p.name);
}

}  // namespace

const permission* find_permission(words command) {
  name_buffer buffer;
  const permission* whole = find_by_name(name_of(command[0], {}, buffer));
  if (whole == nullptr || command.size() == 1 || !has_subcommands(*whole)) return whole;
  const permission* sub = find_by_name(name_of(command[0], command[1], buffer));
  return sub != nullptr ? sub : whole;
}

bool is_redis_command(std::string_view name) {
  static const auto& names = *[] {
    auto* set = new absl::flat_hash_set<std::string_view>();
    for (std::string_view rest = elsewhere; !rest.empty();) set->insert(cut(rest, " "));
    return set;
  }();
  if (find_by_name(name) != nullptr || names.contains(name)) return true;
  const auto whole = name.substr(0, name.find('|'));
  return whole != name && find_by_name(whole) == nullptr && names.contains(whole);
}

}  // namespace troupe::resp
