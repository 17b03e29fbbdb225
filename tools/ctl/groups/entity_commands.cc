// Commands for entities, which find the shard of a key themselves.
#include <algorithm>

#include "absl/strings/escaping.h"
#include "actors/replicated/entities/keys.h"
#include "actors/replicated/types/own_entries.h"
#include "actors/replicated/types/own_request.h"
#include "actors/runtime/compat/errors.h"
#include "tools/ctl/cluster/call_commands.h"
#include "tools/ctl/groups/host_commands.h"

namespace troupe::tools {
namespace {

absl::StatusOr<session> session_at_shard(session& s, const std::string& key) {
  TROUPE_TRY_LET(const auto found, survey_hosts(s));
  size_t shards = 0;
  for (const auto& [name, group] : found.groups)
    shards = std::max(
        shards, entity_detail::shards_of_kind(group.newest().value_or(proto::Group()).kind()));
  if (shards == 0) return absl::FailedPreconditionError("these hosts have no entities");
  const auto& name = entity_detail::group_of_shard(entity_detail::shard_of(key, shards));
  if (!found.groups.contains(name)) return absl::UnavailableError("no host has " + name);
  return session_at(s, found, name);
}

command_result show_entity(const std::string& type, const std::string& key, session& s) {
  TROUPE_TRY_LET(auto shard, session_at_shard(s, key));
  TROUPE_TRY_LET(const auto answer,
                 read_from_actor<entity_report>(
                     shard, {own_request::entity{}, codec::encode(std::pair(type, key))}));
  if (answer.json.empty()) return say(refused, absl::CHexEscape(answer.error));
  const auto report =
      nlohmann::ordered_json::parse(answer.json, nullptr, /*allow_exceptions=*/false);
  if (report.is_discarded()) return say(refused, "the shard has answered with no valid JSON");
  return print_result(s.chosen, report.dump(s.chosen.json ? -1 : 2) + "\n");
}

absl::StatusOr<action> parse_entity(words args) {
  if (const auto why = entity_detail::check_key(args[1]))
    return absl::InvalidArgumentError(compat::to_plain(why).text);
  return std::bind_front(show_entity, args[0], args[1]);
}

}  // namespace

std::span<const command> entity_commands() {
  static constexpr command all[] = {
      {"entity TYPE KEY", parse_entity, "prints an entity's state, timers and calls as JSON"},
  };
  return all;
}

}  // namespace troupe::tools
