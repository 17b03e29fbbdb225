// Decides which memberships the leader writes: the steps of a change, and those that only record a
// member's data directory or address, or the cluster's founding id or version.
//
// Part of the leader actor.
#pragma once

#include <functional>

#include "actors/core/founding_choice.h"
#include "actors/core/registrar.h"
#include "actors/core/versions.h"
#include "actors/protocol/leader/address_check.h"
#include "actors/protocol/leader/leader_part.h"
#include "actors/protocol/leader/leadership_transfer.h"
#include "actors/protocol/leader/membership_change.h"

namespace troupe {

class member_keeper : leader_part {
 public:
  // What it needs of the leader.
  struct leader_calls {
    std::function<void()> seal_commands;
    std::function<log_id(const core::membership&)> append;
    std::function<void()> tell_time;
    std::function<void()> step_down;
    std::function<void()> make_way;  // unlike step_down, it leads on if no successor takes over
    std::function<const leadership_transfer&()> transfer;
    membership_change::objection objection_to;
  };

  member_keeper(leader_part part, const core::log_view& log, const core::version_offers& offers,
                leader_calls leader);

  const core::registrar& directories() const { return directories_; }
  bool is_changing() const { return static_cast<bool>(change_); }
  instant deadline() const { return change_.deadline(); }
  // Whether an answer of a follower may let tend() take a step.
  bool awaits_followers() const {
    return change_ || directories_.has_news() || lacks_founding() || may_raise_version();
  }
  bool may_raise_version() const { return next_version() > protocol_.members().version(); }
  bool doubts_own_address() const { return address_.is_in_doubt(protocol_.members()); }

  // Writes the leader's first entry if a membership has to be recorded. Returns whether it has.
  bool write_first_entry();
  // Call it after each commit.
  void tend();
  void on_order(const change_members& order, membership_change::activity leader, instant deadline,
                const admin_answer& answer);
  void on_abort(membership_change::activity leader, const admin_answer& answer);
  // On an operator's order: raises the cluster version as far as all members support it.
  void raise_version();
  // The leader has lost its quorum. Returns true if leaving a joint membership may bring one back.
  bool undo_joint();
  // Call these two at intervals.
  void on_time();
  void correct_own_address();

  void on_answer(node_id from, uint64_t incarnation);
  void on_report(const acked& m, const acked::follower_report& report);
  void on_replaced(node_id id) { directories_.set_replaced(id, true); }

 private:
  void start_change();
  void step_change();
  void write(const core::membership& wanted);
  void append(core::membership next, cluster_version at_least = cluster_version::none);
  void register_incarnations();
  void register_starts();
  bool lacks_founding() const { return !protocol_.members().founding(); }
  core::founding_id choose_founding();
  void announce_founding();
  cluster_version next_version() const;
  std::string objection_to(node_id id) const;

  const core::log_view& log_;
  const core::version_offers& offers_;
  const leader_calls leader_;
  core::registrar directories_;
  core::founding_choice founding_{node().id, options_.founding.in_log, options_.founding.unused};
  bool is_founding_committed_ = static_cast<bool>(options_.founding.committed);
  membership_change change_{node(), protocol_, directories_,
                            [this](node_id id) { return objection_to(id); }};
  address_check address_{self_, node()};
};

}  // namespace troupe
