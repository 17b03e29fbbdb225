// A change of the membership on its way to its goal (thesis 4.3). It takes as many steps as it
// needs, and each is written when the one before is committed. There is one change at a time.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "actors/core/leadership.h"
#include "actors/core/registrar.h"
#include "actors/protocol/context/node_context.h"
#include "actors/protocol/leader/admin_answer.h"

namespace troupe {

class membership_change {
 public:
  // What else the leader is doing when an order arrives.
  struct activity {
    bool has_unsealed_commands = false;
    bool is_transferring = false;
    instant now;
    bool lacks_state = false;  // it is lost, or not loaded yet
  };

  // Says why a node that has caught up must still not become a voter; empty: it may.
  using objection = std::function<std::string(node_id)>;

  membership_change(const node_context& node, const core::leadership& protocol,
                    const core::registrar& directories, objection objection_to)
      : node_(node),
        protocol_(protocol),
        directories_(directories),
        objection_to_(std::move(objection_to)) {}
  ~membership_change();

  explicit operator bool() const { return change_.has_value(); }
  instant deadline() const { return change_ ? change_->deadline : instant::max(); }

  // These return true when they have begun a change. The new voters must catch up by `deadline`.
  bool on_order(const change_members& order, activity leader, instant deadline,
                const admin_answer& answer);
  bool on_abort(activity leader, const admin_answer& answer);
  // Finishes the joint membership of an earlier leader.
  bool leave_joint();
  // A joint membership that was never committed may have lost its new quorum. The old quorum then
  // goes on without the new one.
  bool undo_joint();

  // The membership to write now, if any. Answers the operator when the goal is committed.
  std::optional<core::membership> next_step(instant now);
  void on_written(const log_id& at) {
    if (change_) change_->written = at;
  }
  // True when the change was given up, because its new voters did not catch up in time. Nodes that
  // have joined stay learners. Once the new quorum is in the log, the change goes on.
  bool on_time(instant now);

 private:
  struct change {
    core::membership goal;
    instant deadline;
    admin_answer answer;
    log_id written = {};
    span_ptr span = {};
  };

  std::string obstacle_to_settings(const core::membership& goal, instant now) const;
  bool removes_a_copy(const core::membership& goal) const;
  std::optional<admin_reply> refusal(const change_members& order, activity leader) const;
  void begin(core::membership goal, instant deadline, admin_answer answer);
  void end(raft_errc code, std::string why);
  std::string objection_to(node_id id) const;
  bool can_vote(node_id id, instant now) const;
  std::string describe_lagging(instant now) const;

  const node_context& node_;
  const core::leadership& protocol_;
  const core::registrar& directories_;
  const objection objection_to_;
  std::optional<change> change_;
};

}  // namespace troupe
