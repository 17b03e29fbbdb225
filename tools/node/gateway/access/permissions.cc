#include "tools/node/gateway/access/permissions.h"

#include <algorithm>

#include <absl/container/flat_hash_set.h>

#include "tools/node/resp/text.h"

namespace troupe::redis {
namespace {

// What Redis 8.8 and Valkey 9.1 have beyond the table: commands, and subcommands of those that are
// here.
constexpr std::string_view elsewhere =
    "asking bgrewriteaof bgsave cluster debug failover fcall fcall_ro function lastsave latency "
    "lolwut migrate module pfdebug pfselftest psync readonly readwrite replicaof restore-asking "
    "save shutdown slaveof "
    "arcount ardel ardelrange arget argetrange argrep arinfo arinsert arlastitems arlen armget "
    "armset arnext arop arring arscan arseek arset clusterscan commandlog delex digest hotkeys "
    "increx msetex trimslots vadd vcard vdim vemb vgetattr vinfo vismember vlinks vrandmember "
    "vrange vrem vsetattr vsim xackdel xcfgset xdelex xidmprecord xnack "
    "acl|deluser acl|dryrun acl|genpass acl|help acl|log acl|save acl|setuser client|help "
    "client|pause client|unpause command|getkeysandflags command|help config|help "
    "config|rewrite memory|doctor memory|help memory|malloc-stats memory|purge memory|stats "
    "object|freq object|help pubsub|help script|debug script|help slowlog|help xgroup|help "
    "xinfo|help client|capa client|import-source script|show sentinel|config sentinel|debug "
    "sentinel|failover sentinel|flushconfig sentinel|get-primary-addr-by-name sentinel|help "
    "sentinel|info-cache sentinel|is-master-down-by-addr sentinel|is-primary-down-by-addr "
    "sentinel|monitor sentinel|pending-scripts sentinel|primaries sentinel|primary sentinel|remove "
    "sentinel|reset sentinel|set sentinel|simulate-failure";

// Of the commands in the modules that come with Redis 8.
constexpr std::string_view module_prefixes[] = {"bf.",   "cf.",      "cms.",  "ft.",
                                                "json.", "tdigest.", "topk.", "ts."};
constexpr std::string_view newer_categories[] = {
    "array", "bloom", "cms", "cuckoo", "json", "search", "tdigest", "timeseries", "topk"};

// Other characters may join two rules, as in `-json.set,-flushall`, and the second would be lost.
bool is_module_command(std::string_view name) {
  return name.find_first_not_of("abcdefghijklmnopqrstuvwxyz._|") == std::string_view::npos &&
         std::ranges::any_of(module_prefixes, [name](auto p) { return name.starts_with(p); });
}

// Of a command that is not here, so its subcommands are unknown. Again, no rule may hide in it.
bool may_be_subcommand(std::string_view name) {
  return name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_-") == std::string_view::npos;
}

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
  if (names.contains(name) || is_module_command(name)) return true;
  const size_t bar = name.find('|');
  if (bar == std::string_view::npos) return kv::find_command(name) != nullptr;
  const auto whole = name.substr(0, bar);
  const auto sub = name.substr(bar + 1);
  if (kv::find_command(whole) == nullptr) return names.contains(whole) && may_be_subcommand(sub);
  return kv::find_command(sub, whole) != nullptr;
}

bool is_newer_category(std::string_view name) {
  return std::ranges::count(newer_categories, name) != 0;
}

}  // namespace troupe::redis
