#include "tools/gateway/access/permissions.h"

#include <absl/container/flat_hash_set.h>

#include "tools/resp/text.h"

namespace troupe::redis {
namespace {

// What Redis 7 has beyond the table: commands, and subcommands of those that are here.
constexpr std::string_view elsewhere =
    "asking bgrewriteaof bgsave cluster debug failover fcall fcall_ro function lastsave latency "
    "lolwut migrate module pfdebug pfselftest psync readonly readwrite replicaof restore-asking "
    "save shutdown slaveof "
    "acl|deluser acl|dryrun acl|genpass acl|help acl|log acl|save acl|setuser client|help "
    "client|pause client|unpause command|getkeysandflags command|help config|help config|resetstat "
    "config|rewrite memory|doctor memory|help memory|malloc-stats memory|purge memory|stats "
    "object|freq object|help pubsub|help script|debug script|help slowlog|help xgroup|help "
    "xinfo|help";

}  // namespace

const permission* find_permission(words command) {
  const permission* whole = kv::find_command(command[0]);
  if (whole == nullptr || command.size() == 1) return whole;
  const auto all = kv::all_commands();
  const bool has_subcommands = whole != &all.back() && all[whole->id + 1].is_subcommand();
  const permission* sub = has_subcommands ? kv::find_command(command[1], whole->name) : nullptr;
  return sub != nullptr ? sub : whole;
}

bool is_redis_command(std::string_view name) {
  static const auto& names = *[] {
    auto* set = new absl::flat_hash_set<std::string_view>();
    for (std::string_view rest = elsewhere; !rest.empty();) set->insert(cut(rest, " "));
    return set;
  }();
  if (names.contains(name)) return true;
  const size_t bar = name.find('|');
  if (bar == std::string_view::npos) return kv::find_command(name) != nullptr;
  const auto whole = name.substr(0, bar);
  if (kv::find_command(whole) == nullptr) return names.contains(whole);
  return kv::find_command(name.substr(bar + 1), whole) != nullptr;
}

}  // namespace troupe::redis
