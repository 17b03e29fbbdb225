#include "actors/protocol/server/whereabouts.h"

#include <algorithm>
#include <utility>

#include "actors/core/roll_call.h"
#include "actors/protocol/messages/membership_codec.h"
#include "proto/trace.h"

namespace troupe {
namespace {

// The node warns that it is alone only after this time, because the others may still be starting.
constexpr duration long_alone = std::chrono::seconds(10);

}  // namespace

// Decides whether the whole cluster is at other addresses now. A `genesis` that is still the one
// that the cluster began with is no sign of that, even if all nodes have moved since.
void whereabouts::begin(const core::membership& genesis) {
  may_have_moved_ = !members().empty();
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
  if (!next_look_.armed()) look_later();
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

// A replica on a host sets the timer only if it has moved, so that the timer does not disturb its
// sleep.
void whereabouts::look_later() {
  if (!node_.policy->sleep || !relocation_.empty() || is_elsewhere())
    next_look_.set(self_, now() + patience());
}

bool whereabouts::on_tick(const tick& t, bool leads) {
  if (!next_look_.on_tick(self_, t)) return false;
  if (!leads && !is_found()) {
    if (now() >= alone_since_ + long_alone) warn_of_solitude();
    for (const auto& [id, peer] : peers_.all()) ask_for_leader(peer, {});
  } else {
    stranger_since_.reset();
    may_have_moved_ = false;
  }
  look_later();
  // A leader that had moved would have written the new addresses in its first entry. So once an
  // entry of the current leader is committed, the addresses in the membership hold.
  const bool leader_has_committed =
      knows_leader() && voter_.log().leader_at(voter_.committed()) == voter_.saved().leader;
  return leader_has_committed && !std::exchange(relocation_, {}).empty();
}

void whereabouts::warn_of_solitude() {
  if (!is_elsewhere() || std::exchange(warned_of_solitude_, true)) return;
  TROUPE_EVENT(warn) << "node " << node_.id
                     << " came back at another address, and finds no other member "
                     << "at the address in the membership. If they have moved too, start each node "
                     << "with their current addresses in --cluster. If this directory is a copy, "
                        "`ctl recover DATA_DIR HOST:PORT` makes a separate cluster of it";
}

bool whereabouts::is_found() const {
  const auto& nodes = members().nodes();
  const auto known = nodes.find(node_.id);
  const bool has_leader = knows_leader();
  // Without a log the node may still know the first members.
  if (known == nodes.end()) return has_leader || !nodes.empty();
  return has_leader && !is_elsewhere();
}

// Asks a peer for the leader that it knows, which may have moved too, and through it that leader.
void whereabouts::ask_for_leader(const peer_actor& peer, node_id leader) {
  ask_peer(peer, status_request{leader}, [this, leader, peer](const status& s) {
    alone_since_ = now();
    if (!may_act_on_(s)) return;
    if (!leader) {
      check_for_replaced_founder(s, peer);
      tell_address(s, peer);
    }
    if (s.leader == s.id) return on_leader_status(s, peer);
    if (s.leader && !leader) ask_for_leader(peer, s.leader);
  });
}

// The message is a roll call, which has no effect on votes. After a restart even a peer whose log
// has the right address needs it: that peer may have found the node's last run somewhere else.
void whereabouts::tell_address(const status& s, const peer_actor& peer) {
  const auto& nodes = s.members.nodes();
  const bool has_other_address =
      nodes.contains(node_.id) && nodes.at(node_.id).address != node_.address;
  if (knows_leader() || voter_.cluster() == 0 || !(has_other_address || may_have_moved_)) return;
  // `voter` stays empty: this node's membership may be out of date, so it must not make the peer
  // refuse its directory.
  core::vote_request call{.from = node_.id, .to = s.id};
  call.last = voter_.acknowledged();  // the end of a corrupt log would pass for that of an old copy
  call.cluster = voter_.cluster();
  call.incarnation = voter_.incarnation();
  call.address = node_.address;
  call.founding = voter_.founding();
  ask_peer(peer, call, [](const core::vote_reply&) {});
}

// A leader whose data directory is not a member's may be a founder that has lost its disk. A roll
// call lets its directory_guard find that out and stop it. The call is not sent at once: the other
// members have until the next look to report a newer membership, which may have removed the
// founder.
void whereabouts::check_for_replaced_founder(const status& s, const peer_actor& peer) {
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
void whereabouts::on_leader_status(const status& s, const peer_actor& peer) {
  const auto mine = s.members.nodes().find(node_.id);
  const auto sought = std::ranges::find(s.replication, node_.id, &status::peer::id);
  if (mine == s.members.nodes().end() || sought == s.replication.end()) return;
  const auto& address = mine->second.address;
  const auto incarnation = mine->second.incarnation;
  if (incarnation == 0 || incarnation != voter_.incarnation()) return;
  const bool is_unknown = address == unknown_address(node_.id);
  if (follows(s.id) && !is_unknown) found_at_ = address;
  const bool leader_gets_no_answer =
      is_unknown ||
      (sought->state != "asleep" && std::chrono::milliseconds(sought->last_ack_ms) >= patience());
  const bool may_be_old_address =
      !node_.address.empty() && address != node_.address && address != found_at_;
  if (leader_gets_no_answer && may_be_old_address) request_address_change(s, peer);
}

void whereabouts::request_address_change(const status& leader, const peer_actor& peer) {
  const auto& old = leader.members.nodes().at(node_.id).address;
  if (std::exchange(warned_of_address_, old) != old)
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
