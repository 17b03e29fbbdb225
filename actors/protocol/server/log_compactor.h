// Purges the log behind the snapshots of this node, and has a snapshot made when an operator asks
// for one or the disk is full.
//
// Part of the server actor.
#pragma once

#include <functional>

#include "actors/protocol/context/node_context.h"
#include "actors/protocol/server/own_leader.h"
#include "actors/protocol/server/state_repairer.h"

namespace troupe {

class log_compactor {
 public:
  log_compactor(server_actor::pointer self, const node_context& node, core::acceptor& voter,
                const own_leader& leader, state_repairer& state, state_machine_actor machine);

  void on_snapshot_news(const snapshot_news& m) { snapshot_end_ = m.end; }
  void on_snapshot_kept(const snapshot_kept& m);
  // The log gives up all that it keeps behind the newest snapshot, and another one is due.
  void free_space();
  // `upto` is covered by a snapshot that the machine has loaded.
  void drop_unreadable(log_index upto) { purge(upto); }

  caf::result<admin_reply> on_snapshot_order(duration timeout);
  caf::result<admin_reply> on_purge_order(log_index upto);

  // -- also for the eraser --
  log_index snapshot_end() const { return snapshot_end_; }
  void purge(
      log_index upto, std::function<void(admin_reply)> then = [](const admin_reply&) {});
  // A follower first applies what the leader has acknowledged, so that a snapshot contains it. If
  // that fails, it goes on with the state that it has.
  void catch_up(duration timeout, const std::function<void()>& then);
  // The answer to an order whose snapshot has failed with this error.
  admin_reply refusal_for(const caf::error& e) const;
  route route_to_operator();

 private:
  void snapshot_for(const route& to, instant deadline);
  instant now() const { return self_->clock().now(); }

  server_actor::pointer self_;
  const node_context& node_;
  core::acceptor& voter_;
  const own_leader& leader_;
  state_repairer& state_;
  state_machine_actor machine_;
  log_index snapshot_end_;
};

}  // namespace troupe
