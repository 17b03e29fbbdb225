// How a follower on a host relies on the pulses of its leader's host. It has no election timer
// then, and is woken when that host is lost, or the leadership has ended.
//
// A follower that sleeps (core/sleep.h) expects nothing of its leader. One that is awake expects
// requests, and stops relying on pulses when none has come for a lease, or for the stall timeout of
// busy hosts.
//
// Part of the server actor; a plain node has none.
#pragma once

#include <functional>
#include <optional>

#include "actors/core/acceptor.h"
#include "actors/core/roster.h"
#include "actors/protocol/context/node_context.h"
#include "actors/protocol/server/peer_table.h"
#include "caf/typed_event_based_actor.hpp"

namespace troupe {

class follower_sleep {
 public:
  // `changed` is called when the node has fallen asleep, or has woken.
  follower_sleep(server_actor::pointer self, const node_context& node, core::acceptor& voter,
                 const core::roster& memberships, std::function<void()> changed);
  ~follower_sleep();

  // `under` is the leader that has asked the node to sleep; empty if it sleeps without a leader.
  void fall_asleep(leader_id under);
  // This leader has sent a request that keeps the node awake.
  void on_leader_heard(leader_id leader, instant at);
  // A client needs the leader, so a node that sleeps begins to expect its requests.
  void on_client_request();
  bool is_asleep() const { return voter_.asleep() && !leader_heard_at_; }
  // When the leader counts as stalled, if the node is awake and relies on pulses.
  std::optional<instant> deadline() const;
  void wake_if_leader_stalls();
  // Stops relying on pulses.
  void wake() {
    if (voter_.asleep()) wake_from_sleep();
  }
  // Sleeps until the node is told that it may campaign.
  void await_permission();
  // Wakes the node, because its host or a candidate has told it that it may campaign.
  void allow_campaign();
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
  const pulse_table& pulses_;
  const sleep_coordinator& coordinator_;
  core::acceptor& voter_;
  const core::roster& memberships_;
  std::function<void()> changed_;
  bool is_counted_as_awake_ = false;
  instant may_campaign_until_;
  // When the leader was heard last; set while the node is awake and relies on pulses.
  std::optional<instant> leader_heard_at_;
};

}  // namespace troupe
