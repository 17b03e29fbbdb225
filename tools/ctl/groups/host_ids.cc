#include "tools/ctl/groups/host_ids.h"

#include <algorithm>

#include "absl/strings/match.h"
#include "absl/strings/str_split.h"
#include "tools/ctl/common/admin.h"
#include "tools/ctl/groups/group_commands.h"

namespace troupe::tools {
namespace {

absl::StatusOr<std::pair<node_id, host_addresses>> own_id_and_addresses(session& s) {
  if (s.node.has_groups()) {
    TROUPE_TRY_LET(const auto reply, list_at(s.node, only_hosts, s.chosen.patience));
    return std::pair(node_id(reply.id()), hosts_in(reply));
  }
  const auto own = status_of(s);
  if (!own) return absl::UnavailableError(no_status);
  host_addresses known;
  for (const auto& [id, member] : own->members.nodes()) known[id] = member.address;
  return std::pair(own->id, known);
}

}  // namespace

std::vector<size_t> addresses_for_ids(words line, const command& given) {
  const std::vector<std::string> names = absl::StrSplit(given.synopsis, ' ');
  std::vector<size_t> found;
  for (size_t i = 1; i < line.size(); ++i) {
    const auto& name = names[std::min(i, names.size() - 1)];
    if (absl::StrContains(name, "ID") && !absl::StrContains(name, "ID=") &&
        !absl::StrContains(line[i], '=') && parse_endpoint(line[i]))
      found.push_back(i);
  }
  return found;
}

// The cluster may spell the address in another way, or have two ids at it. Then the one that
// answers there is meant.
absl::StatusOr<node_id> id_at(session& s, const std::string& address) {
  TROUPE_TRY_LET(const auto asked, own_id_and_addresses(s));
  const auto& known = asked.second;
  const auto is_there = [&](const auto& host) { return host.second == address; };
  if (std::ranges::count_if(known, is_there) == 1)
    return std::ranges::find_if(known, is_there)->first;
  TROUPE_TRY_LET(auto node, s.node.connect_to(address, s.chosen.patience));
  session other{std::move(node), s.chosen};
  TROUPE_TRY_LET(const auto answer, own_id_and_addresses(other));
  // A node of another cluster may have an id that this one uses too.
  const auto& [id, its_addresses] = answer;
  if (known.contains(id) && its_addresses.contains(id) && known.at(id) == its_addresses.at(id))
    return id;
  return absl::InvalidArgumentError(address +
                                    " is not a part of this cluster; give it as ID=HOST:PORT");
}

}  // namespace troupe::tools
