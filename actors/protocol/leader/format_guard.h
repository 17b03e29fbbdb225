// Learns which commands the members can read, and keeps others out of the log (command_format.h).
//
// Each reply of a follower has the hash of its description. The guard asks for the text only when
// that differs from the leader's own, as during a rolling upgrade. It reports the members whose
// programs do not fit the cluster as a problem of this node.
//
// Part of the leader actor.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "actors/command_format.h"
#include "actors/core/leadership.h"
#include "actors/protocol/board/problem_slot.h"
#include "actors/protocol/context/node_context.h"
#include "actors/protocol/messages/alarm.h"
#include "caf/typed_event_based_actor.hpp"

namespace troupe {

class format_guard {
 public:
  using self_ptr = leader_actor::pointer;

  // `changed` is called when is_ready or has_news may have another answer.
  format_guard(self_ptr self, const node_context& node, const core::leadership& protocol,
               std::function<void()> changed);

  void hear(node_id from, uint64_t hash, const std::function<peer_actor()>& link);
  void on_membership() { review(); }
  // The machine has applied the entries of all earlier leaders, so it knows their last decision.
  void on_applied(const state_machine_actor& machine);
  // The leader has dropped the commands that it had gathered, which may include a decision.
  void on_commands_dropped() { repeats_decision_ = has_decided_; }
  void on_tick(const tick& t);

  // The last decision is known, a quorum runs this program, and the other members have had a moment
  // to answer.
  bool is_ready() const;
  // So many members run another program, or one with contradictory types, that the rest is no
  // quorum.
  bool is_outnumbered() const;
  // Why this member must not become a voter; empty: it may.
  std::string objection_to(node_id id) const;

  struct filtered {
    std::optional<frames> commands;  // as command_format::filter
    frames decisions;                // to be logged before them
  };
  filtered filter(frames_view commands, machine_version version);

  // -- while the log has outcomes (command_format::logs_outcomes) --

  bool logs_outcomes() const { return node_.format && node_.format->logs_outcomes(); }
  // Whether the readers may have changed since the last evaluation, which may lead to a decision.
  bool has_news(machine_version version) const { return !readers_ || version != version_; }
  std::shared_ptr<const command_format::readers> readers_of_outcomes(machine_version version);
  void on_decided(std::string_view decision);
  // Sets command_format::readers::may_switch, until a member has another program.
  void allow_switch();
  bool awaits_switch() const { return logs_outcomes() && !may_switch_; }

 private:
  struct member {
    uint64_t hash = 0;
    std::optional<std::string> description;  // nothing while it is asked for
    bool is_other_program = false;
  };

  void ask(node_id id, uint64_t hash, const peer_actor& link);
  void learn(node_id id, uint64_t hash, std::string description);
  const member* described(node_id id) const;
  bool has_heard_all() const;
  bool dissents(node_id id) const;
  void ask_for_decision();
  command_format::readers readers() const;
  void review();

  self_ptr self_;
  const node_context& node_;
  const core::leadership& protocol_;
  std::function<void()> changed_;
  std::map<node_id, member> members_;
  std::set<node_id> asked_;  // their descriptions are missing, also after a request has failed
  alarm grace_;

  state_machine_actor machine_;  // null until it is asked
  alarm ask_again_;
  std::optional<std::string> decision_;  // the last one in the log; nothing while it is unknown
  bool has_decided_ = false;             // this leader has made that decision
  bool repeats_decision_ = false;        // the log may lack it
  frames unlogged_;                      // decisions that the filter has just made
  command_format::filter filter_;        // null: to be made again
  machine_version version_;              // as when the filter or `readers_` was made
  std::shared_ptr<const command_format::readers> readers_;  // null: to be made again
  bool may_switch_ = false;
  std::map<node_id, std::string> refused_;
  bool is_undecided_ = false;  // as in member_review
  problem_slot problem_{node_.board};
};

}  // namespace troupe
