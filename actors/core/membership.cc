#include "actors/core/membership.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "absl/strings/str_cat.h"
#include "proto/utf8.h"

namespace troupe::core {
namespace {

// The membership is in each status and in the header of each snapshot.
absl::Status check_member_data(const std::map<node_id, member>& nodes) {
  constexpr size_t max_total_bytes = 64 << 10;
  size_t total = 0;
  for (const auto& [id, node] : nodes) {
    total += node.data.size();
    if (node.data.size() > member::max_data_bytes || total > max_total_bytes)
      return absl::InvalidArgumentError(
          absl::StrCat("membership: the data of node ", id.value, " is too large; a node may have ",
                       member::max_data_bytes, " bytes, and all together ", max_total_bytes));
  }
  return absl::OkStatus();
}

}  // namespace

membership::membership(std::vector<quorum> configs, std::map<node_id, member> nodes)
    : configs_(std::move(configs)), nodes_(std::move(nodes)) {}

membership::membership(std::vector<quorum> configs, const std::map<node_id, std::string>& addresses)
    : configs_(std::move(configs)) {
  for (const auto& [id, address] : addresses) nodes_[id].address = address;
}

membership membership::of_majority(const std::map<node_id, std::string>& addresses) {
  std::set<node_id> voters;
  for (const auto& [id, address] : addresses) voters.insert(id);
  return membership({quorum::majority(voters)}, addresses);
}

uint64_t membership::incarnation_of(node_id id) const { return directory_of(id).incarnation; }

bool membership::admits(node_id id, uint64_t incarnation) const {
  const auto known = incarnation_of(id);
  return known == 0 || known == incarnation;
}

bool membership::admits(node_id id, uint64_t incarnation, const log_id& last) const {
  return admits(id, incarnation) && !directory_of(id).outdates(incarnation, last);
}

known_directory membership::directory_of(node_id id) const {
  const auto it = nodes_.find(id);
  if (it == nodes_.end()) return {};
  return {it->second.incarnation, it->second.acknowledged, it->second.founded};
}

membership membership::with_nodes(std::map<node_id, member> nodes) const {
  auto changed = *this;
  changed.nodes_ = std::move(nodes);
  return changed;
}

bool membership::is_voter(node_id id) const {
  return std::ranges::any_of(configs_, [id](const quorum& q) { return q.contains(id); });
}

bool membership::may_lead(node_id id) const {
  const bool is_marked = contains(id) && nodes_.at(id).never_campaigns;
  return is_voter(id) && (!is_marked || !has_campaigner());
}

bool membership::has_campaigner() const {
  return std::ranges::any_of(
      nodes_, [this](const auto& n) { return !n.second.never_campaigns && is_voter(n.first); });
}

std::set<node_id> membership::voters() const {
  std::set<node_id> all;
  for (const auto& config : configs_) all.merge(config.voters());
  return all;
}

std::set<node_id> membership::learners() const {
  std::set<node_id> rest;
  for (const auto& [id, node] : nodes_)
    if (!is_voter(id)) rest.insert(id);
  return rest;
}

bool membership::satisfied(quorum_kind kind, absl::FunctionRef<bool(node_id)> present) const {
  return !configs_.empty() && std::ranges::all_of(configs_, [kind, present](const quorum& q) {
    return q.satisfied(kind, present);
  });
}

bool membership::can_serve(absl::FunctionRef<bool(node_id)> present) const {
  return satisfied(quorum_kind::read, present) && satisfied(quorum_kind::write, present) &&
         std::ranges::any_of(voters(), [&](node_id id) { return may_lead(id) && present(id); });
}

uint64_t membership::held_by(quorum_kind kind, absl::FunctionRef<uint64_t(node_id)> value) const {
  if (configs_.empty()) return 0;
  uint64_t least = std::numeric_limits<uint64_t>::max();
  for (const auto& config : configs_) least = std::min(least, config.held_by(kind, value));
  return least;
}

absl::Status membership::check(vote_mode mode) const {
  if (configs_.empty()) return absl::InvalidArgumentError("membership: no voters");
  for (const auto& config : configs_)
    if (auto status = config.check(mode); !status.ok()) return status;
  if (nodes_.contains(node_id{}))
    return absl::InvalidArgumentError("membership: 0 is not a node id");
  for (node_id voter : voters())
    if (!contains(voter))
      return absl::InvalidArgumentError(
          absl::StrCat("membership: voter ", voter.value, " has no address"));
  for (const auto& [id, node] : nodes_)
    if (!is_utf8(node.address))
      return absl::InvalidArgumentError(
          absl::StrCat("membership: the address of node ", id.value, " is not UTF-8"));
  return check_member_data(nodes_);
}

std::ostream& operator<<(std::ostream& out, const membership& m) {
  if (m.empty()) out << "{}";
  const char* separator = "";
  for (const auto& config : m.configs()) out << std::exchange(separator, " + ") << config;
  const auto learners = m.learners();
  if (learners.empty()) return out;
  separator = " learners {";
  for (node_id learner : learners) out << std::exchange(separator, ",") << learner;
  return out << '}';
}

}  // namespace troupe::core
