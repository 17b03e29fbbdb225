#include "actors/core/member_change.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "proto/check.h"

namespace troupe::core {
namespace {

using nodes_by_id = std::map<node_id, member>;

template <class... Words>
absl::Status refuse_change(const Words&... why) {
  return absl::InvalidArgumentError(absl::StrCat(why...));
}

std::set<node_id> ids_of(const nodes_by_id& nodes) {
  std::set<node_id> ids;
  for (const auto& [id, node] : nodes) ids.insert(id);
  return ids;
}

// Only the effective membership knows the data directory of each node.
nodes_by_id with_incarnations_of(const membership& current, nodes_by_id nodes) {
  for (auto& [id, node] : nodes) {
    const auto known = current.directory_of(id);
    node.incarnation = known.incarnation;
    node.acknowledged = known.acknowledged;
    node.founded = known.founded;
  }
  return nodes;
}

bool has_tree(const membership& m, const quorum& tree) {
  return std::ranges::find(m.configs(), tree) != m.configs().end();
}

// A membership with one quorum tree, while the changes are applied to it.
class draft {
 public:
  draft(membership base, bool retain)
      : quorum_(base.configs().back()), nodes_(base.nodes()), retain_(retain) {}

  absl::Status apply(const member_change& change);
  membership result() && { return membership({std::move(quorum_)}, std::move(nodes_)); }

 private:
  absl::Status add_voters(const nodes_by_id& added);
  absl::Status remove_voters(const nodes_by_id& removed);
  absl::Status replace_voters(const nodes_by_id& voters);
  absl::Status set_nodes(const nodes_by_id& named);
  absl::Status remove_nodes(const nodes_by_id& removed);
  absl::Status replace_nodes(const nodes_by_id& members);
  absl::Status set_quorum(const quorum& next, const nodes_by_id& joining);
  template <class T>
  absl::Status set_field(T member::*field, const nodes_by_id& named);

  absl::Status join(const nodes_by_id& joining);
  absl::Status expect_members(const nodes_by_id& named) const;
  absl::Status change_majority(const std::set<node_id>& voters);
  void decide_by(quorum next);

  quorum quorum_;
  nodes_by_id nodes_;
  const bool retain_;
};

absl::Status draft::apply(const member_change& change) {
  switch (change.what) {
    case member_change::kind::add_voters:
      return add_voters(change.nodes);
    case member_change::kind::remove_voters:
      return remove_voters(change.nodes);
    case member_change::kind::replace_voters:
      return replace_voters(change.nodes);
    case member_change::kind::add_nodes:
      return join(change.nodes);
    case member_change::kind::set_nodes:
      return set_nodes(change.nodes);
    case member_change::kind::remove_nodes:
      return remove_nodes(change.nodes);
    case member_change::kind::replace_nodes:
      return replace_nodes(change.nodes);
    case member_change::kind::set_quorum:
      return set_quorum(change.quorum, change.nodes);
    case member_change::kind::set_priorities:
      return set_field(&member::priority, change.nodes);
    case member_change::kind::set_never_campaigns:
      return set_field(&member::never_campaigns, change.nodes);
    case member_change::kind::set_data:
      return set_field(&member::data, change.nodes);
  }
  return refuse_change("unknown change ", static_cast<int>(change.what));
}

absl::Status draft::add_voters(const nodes_by_id& added) {
  if (auto status = join(added); !status.ok()) return status;
  auto voters = quorum_.voters();
  voters.merge(ids_of(added));
  return change_majority(voters);
}

absl::Status draft::remove_voters(const nodes_by_id& removed) {
  auto voters = quorum_.voters();
  for (const auto& [id, node] : removed)
    if (voters.erase(id) == 0) return refuse_change("node ", id.value, " is not a voter");
  return change_majority(voters);
}

absl::Status draft::replace_voters(const nodes_by_id& voters) {
  if (auto status = join(voters); !status.ok()) return status;
  decide_by(quorum::majority(ids_of(voters)));
  return absl::OkStatus();
}

absl::Status draft::set_nodes(const nodes_by_id& named) {
  for (const auto& [id, node] : named) {
    if (node.address.empty()) return refuse_change("node ", id.value, " is given no address");
    nodes_.try_emplace(id, node).first->second.address = node.address;
  }
  return absl::OkStatus();
}

absl::Status draft::remove_nodes(const nodes_by_id& removed) {
  if (auto status = expect_members(removed); !status.ok()) return status;
  auto voters = quorum_.voters();
  for (const auto& [id, node] : removed) voters.erase(id);
  if (auto status = change_majority(voters); !status.ok()) return status;
  for (const auto& [id, node] : removed) nodes_.erase(id);
  return absl::OkStatus();
}

absl::Status draft::replace_nodes(const nodes_by_id& members) {
  std::erase_if(nodes_, [&](const auto& known) {
    return !members.contains(known.first) && !quorum_.contains(known.first);
  });
  return join(members);
}

absl::Status draft::set_quorum(const quorum& next, const nodes_by_id& joining) {
  nodes_by_id all = joining;
  for (node_id voter : next.voters()) all.try_emplace(voter);
  if (auto status = join(all); !status.ok()) return status;
  decide_by(next);
  return absl::OkStatus();
}

template <class T>
absl::Status draft::set_field(T member::*field, const nodes_by_id& named) {
  if (auto status = expect_members(named); !status.ok()) return status;
  for (const auto& [id, node] : named) nodes_[id].*field = node.*field;
  return absl::OkStatus();
}

// Never overwrites an existing member.
absl::Status draft::join(const nodes_by_id& joining) {
  for (const auto& [id, node] : joining)
    if (nodes_.try_emplace(id, node).second && node.address.empty())
      return refuse_change("node ", id.value, " is not a member and has no address");
  return absl::OkStatus();
}

absl::Status draft::expect_members(const nodes_by_id& named) const {
  for (const auto& [id, node] : named)
    if (!nodes_.contains(id)) return refuse_change("node ", id.value, " is not a member");
  return absl::OkStatus();
}

// Other quorums need a weight, a group and thresholds for each new voter, and only the operator
// knows those.
absl::Status draft::change_majority(const std::set<node_id>& voters) {
  const auto before = quorum_.voters();
  if (voters == before) return absl::OkStatus();
  if (quorum_ != quorum::majority(before))
    return refuse_change(
        "the quorum is not a majority of single nodes: change its voters by set_quorum");
  decide_by(quorum::majority(voters));
  return absl::OkStatus();
}

void draft::decide_by(quorum next) {
  const auto before = std::exchange(quorum_, std::move(next)).voters();
  if (retain_) return;
  for (node_id voter : before)
    if (!quorum_.contains(voter)) nodes_.erase(voter);
}

// `current` with the addresses that its members have in `goal`.
membership relocated(const membership& current, const membership& goal) {
  auto nodes = current.nodes();
  for (auto& [id, node] : nodes)
    if (const auto next = goal.nodes().find(id); next != goal.nodes().end())
      node.address = next->second.address;
  return membership(current.configs(), std::move(nodes));
}

// Two nodes with one address are most likely a typing error, and the cluster would count one node
// twice.
absl::Status expect_distinct_addresses(const nodes_by_id& nodes) {
  std::map<std::string, node_id> owners;
  for (const auto& [id, node] : nodes)
    if (const auto [owner, fresh] = owners.try_emplace(node.address, id); !fresh)
      return refuse_change("nodes ", owner->second.value, " and ", id.value,
                           " have the same address ", node.address);
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<membership> goal_of(const membership& current,
                                   std::span<const member_change> changes, bool retain,
                                   vote_mode mode) {
  if (current.empty()) return refuse_change("there is no membership yet");
  draft next(way_out(current), retain);
  for (const auto& change : changes)
    if (auto status = next.apply(change); !status.ok()) return status;
  membership goal = std::move(next).result();
  if (goal.voters().empty()) return refuse_change("no voters left");
  if (auto status = goal.check(mode); !status.ok()) return status;
  if (current.has_campaigner() && !goal.has_campaigner())
    return refuse_change("no voter is left that campaigns");
  if (auto status = expect_distinct_addresses(goal.nodes()); !status.ok()) return status;
  return membership(goal.configs(), with_incarnations_of(current, goal.nodes()));
}

std::optional<membership> next_step(const membership& current, const membership& goal,
                                    absl::FunctionRef<bool(node_id)> ready) {
  TROUPE_CHECK(!current.empty(), "who has no membership leads nobody");
  TROUPE_CHECK(goal.configs().size() == 1, "a goal is uniform");
  const quorum& wanted = goal.configs().front();
  const auto nodes = with_incarnations_of(current, goal.nodes());
  if (reached(current, goal)) return std::nullopt;
  // A joint membership may need a voter at its new address before it can be committed and left.
  if (auto next = relocated(current, goal); current.joint() && next != current) return next;
  if (has_tree(current, wanted)) return membership({wanted}, nodes);

  // No node leaves before the goal alone decides.
  auto everybody = nodes;
  everybody.insert(current.nodes().begin(), current.nodes().end());
  // Nor does a voter stop campaigning, since the new voters may never catch up.
  for (const auto id : current.voters())
    everybody[id].never_campaigns &= current.nodes().at(id).never_campaigns;
  const auto may_vote = [&](node_id id) {
    return current.is_voter(id) || (current.contains(id) && ready(id));
  };
  if (std::ranges::all_of(wanted.voters(), may_vote))
    return membership({current.configs().back(), wanted}, std::move(everybody));
  // New addresses take effect before the joint step: a node may need its new address to catch up.
  if (everybody == current.nodes()) return std::nullopt;
  return membership(current.configs(), std::move(everybody));
}

bool reached(const membership& current, const membership& goal) {
  return current.configs() == goal.configs() &&
         current.nodes() == with_incarnations_of(current, goal.nodes());
}

membership way_back(const membership& current) {
  return current.joint() ? membership({current.configs().front()}, current.nodes()) : current;
}

membership way_out(const membership& current) {
  return current.joint() ? membership({current.configs().back()}, current.nodes()) : current;
}

bool coherent(std::span<const membership> chain) {
  return !chain.empty() && std::ranges::any_of(chain.front().configs(), [chain](const auto& tree) {
    return std::ranges::all_of(chain, [&](const membership& m) { return has_tree(m, tree); });
  });
}

}  // namespace troupe::core
