// The end of a leadership. The leader transfers it on request (thesis 3.10), when this node was
// removed or cannot go on, or when another one is better off (relief.h). It loses it to a higher
// vote.
//
// Part of the leader actor.
#pragma once

#include <functional>
#include <string>

#include "actors/protocol/leader/leader_part.h"
#include "actors/protocol/leader/leadership_transfer.h"
#include "actors/protocol/leader/member_keeper.h"
#include "actors/protocol/leader/relief.h"

namespace troupe {

class handover : leader_part {
 public:
  // What it needs of the leader.
  struct leader_calls {
    std::function<void()> finish_log;  // append what is gathered, and refuse what is held
    std::function<void()> void_lease;
    std::function<void(raft_errc)> end;
  };

  handover(leader_part part, member_keeper& members, relief& search, leader_calls leader);

  const leadership_transfer& transfer() const { return transfer_; }
  // When on_time() must be called next.
  instant next_look(instant at) const;

  void on_order(node_id to, duration timeout, const admin_answer& answer);
  void on_abort(const admin_answer& answer);
  // Begins a transfer if another voter is better off.
  void make_way();
  // This node must not lead any longer. It steps down, through a transfer if it has a successor.
  void step_down();

  // Call it when a follower has answered, or an evaluation has ended.
  void step();
  // Returns false if the leadership has ended.
  bool on_time(instant at);
  void on_elected(node_id leader) { transfer_.on_elected(leader); }
  void on_outvoted(const outvoted& m);

 private:
  void start();
  void ask_successor();
  void abandon(raft_errc code, std::string why);

  member_keeper& members_;
  relief& relief_;
  const leader_calls leader_;
  leadership_transfer transfer_{node(), protocol_, members_.directories()};
};

}  // namespace troupe
