// Changes of the membership: what an operator may ask for, and the steps that lead there (thesis
// 4.3; openraft's extended joint change).
//
// A change names a goal, a membership with one quorum tree. The leader gets there in steps:
// - New nodes join as learners.
// - When the future voters have caught up, the leader proposes a joint membership of the old and
//   the new quorum.
// - When the joint membership is committed, the leader proposes the goal alone.
//
// Each step shares one whole quorum tree with every membership since the last committed one, so any
// two quorums that may be at work at the same time meet. That covers the steps of one leader. Steps
// that an earlier leader proposed from the same membership cannot take effect later, because a
// leader proposes nothing before an entry of its own term is committed.
//
// Pure functions of values, for any thread.
#pragma once

#include <map>
#include <optional>
#include <span>
#include <vector>

#include <absl/functional/function_ref.h>
#include <absl/status/statusor.h>

#include "membership.h"

namespace troupe::core {

// A node joins with the address, priority, `never_campaigns` and data that it has in `nodes`, and
// needs an address. An existing member keeps all four, unless `what` says otherwise.
struct member_change {
  enum class kind : uint8_t {
    add_voters = 0,      // `nodes` become voters; new ones join
    remove_voters = 1,   // `nodes` leave, or with `retain` become learners
    replace_voters = 2,  // exactly `nodes` vote, by majority; else as add_voters and remove_voters
    add_nodes = 3,       // `nodes` join as learners
    set_nodes = 4,       // sets the addresses of `nodes`; new ones join as learners
    remove_nodes = 5,    // `nodes` leave, whether they vote or not
    replace_nodes = 6,   // exactly `nodes` and the voters are members
    set_quorum = 7,      // `quorum` decides, and `nodes` join; former voters: see remove_voters
    set_priorities = 8,  // sets the priorities of `nodes`
    set_never_campaigns = 9,  // sets or clears that mark of `nodes`
    set_data = 10,            // sets the data of `nodes`
  };
  kind what = kind::add_voters;
  std::map<node_id, member> nodes;
  core::quorum quorum;

  bool operator==(const member_change&) const = default;
};

// Conditions that must hold when the leader receives the order (compare and set). `last_log` does
// not hold while commands wait to be written.
struct precondition {
  std::optional<leader_id> leader;
  std::optional<log_id> last_log;
  std::optional<log_id> membership;

  bool operator==(const precondition&) const = default;
};

// The goal: way_out(current) after all of `changes`, in order. Only the result must be valid, so
// there may be no voter in between. Remaining members keep their incarnations, even if `changes`
// remove and add them again; new members have none.
//
// Returns kInvalidArgument with the reason when:
// - no voter is left that campaigns, or the quorums do not meet,
// - a change names a node that is not a member, or that has no address or that of another member,
// - a change adds or removes single voters, but the quorum is no majority of single nodes (that
//   takes set_quorum).
absl::StatusOr<membership> goal_of(const membership& current,
                                   std::span<const member_change> changes, bool retain,
                                   vote_mode mode);

// The membership to propose next on the way from `current` to `goal`. Nothing when `current` is the
// goal (see reached), or while a future voter must catch up first. `ready` says whether a learner
// is caught up; it is asked of members only. Neither membership may be empty, and `goal` has one
// quorum tree.
//
// `current` is committed, except on a way back; in both cases coherent() decides. The result has
// the incarnations of `current`, because a leader may register them while a change goes on.
std::optional<membership> next_step(const membership& current, const membership& goal,
                                    absl::FunctionRef<bool(node_id)> ready);

// True when `current` equals `goal`, apart from the incarnations.
bool reached(const membership& current, const membership& goal);

// The goal that takes a joint membership back: its first quorum decides again, and nodes that
// joined on the way stay as learners. Returns a membership that is not joint as it is.
membership way_back(const membership& current);
// The goal that finishes a joint membership whose leader is gone: its last quorum decides. Former
// voters stay as learners, because the log does not tell whether the operator wanted to retain
// them.
membership way_out(const membership& current);

// True when all of `chain` share one quorum tree: the last committed membership, those after it in
// the log, and one that may be proposed. Then every election quorum of one meets every commit
// quorum of another. False for a chain without any tree.
bool coherent(std::span<const membership> chain);

}  // namespace troupe::core
