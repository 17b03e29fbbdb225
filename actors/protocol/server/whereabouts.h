// Tells the leader where this node is, when it came back at another address, as a container does.
//
// The node reaches the others, but the leader looks for it at the address in the membership. The
// node then has its new address put there, as `ctl set-address` does. It does so only when the
// leader has long had no answer at the old one, and no leader has found it there since it started:
// its flags may be older than the last change of its address. A leader that moved does the same
// for itself (leader/address_check.h).
//
// While it hears no leader, the node tells its address to the members that may lack it, whatever
// its role and its state are. They may need its vote, or its entries to repair a log
// (peer_table.h).
//
// A first membership that shares no address with the log's says that the whole cluster is somewhere
// else now: it has moved, or these directories are copies. The node then looks for the others only
// there, and nowhere for those that it does not list, so that copies never meet the original
// cluster. For the replicas of a host, the host's `cluster` says that.
//
// A node without a leader also looks for a founder that has lost its disk and leads a cluster of
// its own (directory_guard.h). It stops that one only if no other member knows a newer membership:
// the founder may have been removed meanwhile, and its address may be another cluster's.
//
// Part of the server actor.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "actors/protocol/messages/alarm.h"
#include "actors/protocol/server/server_part.h"

namespace troupe {

// Of all roll calls, only that of whereabouts::tell_address names its sender's data directory.
inline bool only_tells_address(const core::vote_request& m) {
  return m.wanted == vote{} && m.incarnation != 0 && m.last;
}

class whereabouts : server_part {
 public:
  // `may_act_on` gets each status of another node first, and returns whether this node may act on
  // it.
  whereabouts(const server_part& base, std::function<bool(const status&)> may_act_on)
      : server_part(base), may_act_on_(std::move(may_act_on)), alone_since_(now()) {}

  // `genesis`: the first membership, as this node is configured.
  void begin(const core::membership& genesis);
  void on_membership();
  // Where the node's options say that others are.
  std::map<node_id, core::member> configured(const core::membership& genesis) const;
  bool is_relocated() const { return !relocation_.empty(); }
  // `members` with the addresses at which this node looks for them.
  core::membership relocated(const core::membership& members) const;
  // `leads` says that this node is the leader, which checks its address in another way. Returns
  // true when the result of relocated() has changed.
  bool on_tick(const tick& t, bool leads);

 private:
  void end_relocation_if_in(const core::membership& members);
  bool is_elsewhere() const;
  void look_later();
  void check_for_replaced_founder(const status& s, const peer_actor& peer);
  bool is_found() const;
  void warn_of_solitude();
  void ask_for_leader(const peer_actor& peer, node_id leader);
  void tell_address(const status& s, const peer_actor& peer);
  void on_leader_status(const status& s, const peer_actor& peer);
  void request_address_change(const status& leader, const peer_actor& peer);
  bool follows(node_id leader) const { return voter_.leader(now()) == leader; }
  bool knows_leader() const { return voter_.leader(now()) != node_id(); }
  duration patience() const { return 2 * timing().election_timeout_max; }

  std::function<bool(const status&)> may_act_on_;
  std::map<node_id, core::member> relocation_;  // empty: the membership's addresses hold
  std::string found_at_;                   // where a leader has reached this node since its start
  std::string warned_of_address_;          // the last wrong address that was logged
  instant alone_since_;                    // no other node has answered since
  std::optional<instant> stranger_since_;  // another directory leads at a member's address
  bool is_outdated_ = false;               // a member knows a newer membership
  bool may_have_moved_ = false;            // it has restarted, and was not found since
  bool warned_of_solitude_ = false;
  alarm next_look_;
};

}  // namespace troupe
