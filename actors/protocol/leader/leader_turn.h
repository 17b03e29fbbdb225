// A leader's turn to send on a busy host (context/turn_queue.h). Elsewhere it needs none.
#pragma once

#include "actors/protocol/context/node_policy.h"
#include "caf/typed_event_based_actor.hpp"

namespace troupe {

class leader_turn {
 public:
  leader_turn(leader_actor::pointer self, const node_policy& policy)
      : self_(self), policy_(policy) {}
  ~leader_turn() {
    if (state_ != state::none) policy_.end_turn(self_->id(), self_->clock().now());
  }

  // Whether the leader may send now. If not, it will get `turn_granted`.
  bool take(size_t bytes) {
    if (state_ == state::none && policy_.is_busy())
      state_ = policy_.ask_for_turn(self_->address(), byte_count(bytes), self_->clock().now())
                   ? state::held
                   : state::awaited;
    return state_ != state::awaited;
  }
  void on_granted() { state_ = state::held; }
  bool is_held() const { return state_ == state::held; }
  // A leader that waits keeps its place.
  void release(instant now) {
    if (!is_held()) return;
    state_ = state::none;
    policy_.end_turn(self_->id(), now);
  }

 private:
  enum class state : uint8_t { none, awaited, held };

  leader_actor::pointer self_;
  const node_policy& policy_;
  state state_ = state::none;
};

}  // namespace troupe
