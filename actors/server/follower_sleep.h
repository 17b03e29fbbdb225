// The sleep of a node that does not lead (core/sleep.h), if its node_policy allows that. It has no
// election timer then. It is woken when the process of its leader is lost, or that leader has
// ended.
//
// Part of the server actor.
#pragma once

#include <functional>

#include "actors/context/node_context.h"
#include "actors/core/acceptor.h"
#include "actors/core/roster.h"
#include "actors/server/peer_table.h"
#include "caf/typed_event_based_actor.hpp"

namespace troupe {

class follower_sleep {
 public:
  // `changed` is called when the node has fallen asleep, or has woken.
  follower_sleep(server_actor::pointer self, const node_context& node, core::acceptor& voter,
                 const core::roster& memberships, std::function<void()> changed);
  ~follower_sleep();

  // `under`: the leader that has asked for it.
  void fall_asleep(leader_id under);
  void wake() {
    if (voter_.asleep()) wake_from_sleep();
  }
  // Sleeps until the node is told that it may campaign.
  void await_turn();
  // Call it when an election is due. True if the node sleeps instead: with a thousand groups,
  // elections that cannot succeed would take all the time of the process.
  bool skips_election(bool was_removed);
  // A candidate may not reach the leader, which must wake before its lease at this node ends.
  void wake_leader(const peer_table& peers);

 private:
  void wake_from_sleep();
  void count_as_awake(bool is_awake);
  void report(leader_id under);
  instant now() const { return self_->clock().now(); }

  server_actor::pointer self_;
  const node_context& node_;
  core::acceptor& voter_;
  const core::roster& memberships_;
  std::function<void()> changed_;
  bool is_counted_ = false;
};

}  // namespace troupe
