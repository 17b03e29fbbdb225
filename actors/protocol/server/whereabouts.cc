#include "actors/protocol/server/whereabouts.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "actors/core/roll_call.h"
#include "actors/protocol/messages/membership_codec.h"
#include "proto/trace.h"

namespace troupe {
namespace {

// After this time the other nodes are not only starting.
constexpr duration long_alone = std::chrono::seconds(10);

// A learner never campaigns, so only a roll call tells the voters its address while none of them
// leads. One of them may need its entries to repair a log, before any can be elected.
std::vector<core::vote_request> announcements(const node_context& node, const core::acceptor& voter,
                                              const core::membership& members) {
  if (members.is_voter(node.id) || voter.cluster() == 0) return {};
  auto calls = core::roll(members, node.id, voter.log().last(), voter.cluster());
  for (auto& call : calls) {
    call.incarnation = voter.incarnation();
    call.address = node.address;
    call.founding = voter.founding();
    call.voter = {};  // this node may be out of date, so it has no directory refused
  }
  return calls;
}

}  // namespace

// The membership that the cluster began with says nothing new, however the nodes have moved since.
void whereabouts::begin(const core::membership& genesis) {
  if (const auto& book = node_.policy->book) {
    if (book->relocated) relocation_ = configured(genesis);
    end_relocation_if_in(members().empty() ? genesis : members());
    return look_later();
  }
  look_later();
  const auto& named = genesis.nodes();
  if (named.size() < (node_.genesis_is_complete ? 1 : 2) ||
      named.at(node_.id).address != node_.address)
    return;
  if (members().empty() || first_batch(genesis)->checksum() == voter_.cluster()) return;
  relocation_ = named;
  on_membership();
  if (relocation_.empty()) return;
  TROUPE_EVENT(warn)
      << "node " << node_.id
      << ": --cluster has none of the addresses in the membership, so the node looks "
         "for the others only there. If it has moved and they have not: `ctl "
         "set-address`. If this directory is a copy: `ctl recover DATA_DIR "
         "HOST:PORT` makes a separate cluster of it";
}

std::map<node_id, core::member> whereabouts::configured(const core::membership& genesis) const {
  if (!node_.policy->book) return genesis.nodes();
  std::map<node_id, core::member> hosts;
  for (const auto& [id, address] : node_.policy->book->addresses) hosts[id].address = address;
  return hosts;
}

void whereabouts::on_membership() {
  is_outdated_ = false;
  end_relocation_if_in(members());
  if (!again_.armed()) look_later();
}

void whereabouts::end_relocation_if_in(const core::membership& members) {
  const auto is_known = [&nodes = members.nodes()](const auto& named) {
    return nodes.contains(named.first) && nodes.at(named.first).address == named.second.address;
  };
  if (std::ranges::any_of(relocation_, is_known)) relocation_.clear();
}

core::membership whereabouts::relocated(const core::membership& members) const {
  if (relocation_.empty()) return members;
  auto nodes = members.nodes();
  // A member that is not listed may be an original. A leader writes the placeholder into the log.
  for (auto& [id, node] : nodes)
    node.address = relocation_.contains(id) ? relocation_.at(id).address : unknown_address(id);
  return members.with_nodes(std::move(nodes));
}

// Whether the membership has another address than this node's, at which no leader has found it.
bool whereabouts::is_elsewhere() const {
  const auto& nodes = members().nodes();
  const auto known = nodes.find(node_.id);
  return known != nodes.end() && !node_.address.empty() && known->second.address != node_.address &&
         known->second.address != found_at_;
}

// A replica that has not moved sleeps without a timer.
void whereabouts::look_later() {
  if (!node_.policy->sleep || !relocation_.empty() || is_elsewhere())
    again_.set(self_, now() + patience());
}

bool whereabouts::on_tick(const tick& t, bool leads) {
  if (!again_.on_tick(self_, t)) return false;
  if (!leads && !is_found()) {
    if (now() >= alone_since_ + long_alone) warn_of_solitude();
    for (const auto& [id, peer] : peers_.all()) ask(peer, {});
    if (is_elsewhere() && hears(node_id()))
      for (const auto& call : announcements(node_, voter_, members()))
        ask_peer(peers_.find(call.to), call, [](const core::vote_reply&) {});
  } else {
    stranger_since_.reset();
  }
  look_later();
  // A leader that had moved would have written the new addresses in its first entry.
  const bool unmoved =
      !hears(node_id()) && voter_.log().leader_at(voter_.committed()) == voter_.saved().leader;
  return unmoved && !std::exchange(relocation_, {}).empty();
}

void whereabouts::warn_of_solitude() {
  if (!is_elsewhere() || std::exchange(warned_, true)) return;
  TROUPE_EVENT(warn) << "node " << node_.id
                     << " came back at another address, and finds no other member "
                     << "at the address in the membership. If they have moved too, start each node "
                     << "with their current addresses in --cluster. If this directory is a copy, "
                        "`ctl recover DATA_DIR HOST:PORT` makes a separate cluster of it";
}

bool whereabouts::is_found() const {
  const auto& nodes = members().nodes();
  const auto known = nodes.find(node_.id);
  const bool led = !hears(node_id());
  // Without a log the node may still know the first members.
  if (known == nodes.end()) return led || !nodes.empty();
  return led && !is_elsewhere();
}

// Asks a peer for the leader that it knows, which may have moved too, and through it that leader.
void whereabouts::ask(const peer_actor& peer, node_id leader) {
  ask_peer(peer, status_request{leader}, [this, leader, peer](const status& s) {
    alone_since_ = now();
    if (!trusts_(s)) return;
    if (!leader) call_founder(s, peer);
    if (s.leader == s.id) return judge(s, peer);
    if (s.leader && !leader) ask(peer, s.leader);
  });
}

// Not at the first sight of it: the other members have until the next look to answer.
void whereabouts::call_founder(const status& s, const peer_actor& peer) {
  const bool is_member = members().admits(s.id, s.incarnation);
  is_outdated_ |= is_member && roster_.at() < s.membership_at;
  if (is_member || s.leader != s.id) return;
  if (!stranger_since_) stranger_since_ = now();
  if (is_outdated_ || now() < *stranger_since_ + patience() / 2) return;
  for (const auto& call : core::roll(members(), node_.id, voter_.log().last(), voter_.cluster()))
    if (call.to == s.id) ask_peer(peer, call, [](const core::vote_reply&) {});
}

// The data directory proves that this leader is of the node's own cluster: another one may have
// nodes with the same ids, at addresses that this cluster once had.
void whereabouts::judge(const status& s, const peer_actor& peer) {
  const auto mine = s.members.nodes().find(node_.id);
  const auto sought = std::ranges::find(s.replication, node_.id, &status::peer::id);
  if (mine == s.members.nodes().end() || sought == s.replication.end()) return;
  const auto& address = mine->second.address;
  const auto incarnation = mine->second.incarnation;
  if (incarnation == 0 || incarnation != voter_.incarnation()) return;
  const bool is_unknown = address == unknown_address(node_.id);
  if (hears(s.id) && !is_unknown) found_at_ = address;
  const bool in_vain = is_unknown || (sought->state != "asleep" &&
                                      std::chrono::milliseconds(sought->last_ack_ms) >= patience());
  if (in_vain && !node_.address.empty() && address != node_.address && address != found_at_)
    tell(s, peer);
}

void whereabouts::tell(const status& leader, const peer_actor& peer) {
  const auto& old = leader.members.nodes().at(node_.id).address;
  if (std::exchange(told_, old) != old)
    TROUPE_EVENT(warn) << "node " << node_.id << ": the leader, node " << leader.id
                       << ", does not find this node at " << old
                       << ", so the membership gets its current address, " << node_.address;
  change_members c;
  c.changes.push_back({core::member_change::kind::set_nodes, {{node_.id, {node_.address}}}, {}});
  c.only_if.membership = leader.membership_at;
  // Whatever the answer is, the node asks again while it is not found.
  self_->request(peer, patience(), admin_request{{}, std::move(c), patience()})
      .then([](const admin_reply&) {}, [](const caf::error&) {});
}

}  // namespace troupe
