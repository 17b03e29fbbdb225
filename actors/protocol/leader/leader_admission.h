// A leader's permit to send on a busy host (context/admission_queue.h).
//
// Part of the leader actor; a plain node has none.
#pragma once

#include "actors/protocol/context/node_policy.h"
#include "caf/typed_event_based_actor.hpp"
#include "proto/check.h"

namespace troupe {

class leader_admission {
 public:
  leader_admission(leader_actor::pointer self, const node_policy& policy)
      : self_(self), share_(policy.share), queue_(*policy.admission) {}
  ~leader_admission() {
    if (state_ != state::none) queue_.release(self_->id(), self_->clock().now());
  }

  // Whether the leader may send now. If not, it will get `permit_granted`.
  bool may_send(size_t bytes) {
    if (state_ == state::none && share_.defers_work()) {
      const bool is_granted = queue_.ask(self_->address(), byte_count(bytes), self_->clock().now());
      state_ = is_granted ? state::held : state::awaited;
    }
    return state_ != state::awaited;
  }
  void on_granted() {
    TROUPE_CHECK(state_ == state::awaited, "only a leader that waits gets a permit");
    state_ = state::held;
  }
  bool has_permit() const { return state_ == state::held; }
  // A leader that waits keeps its place.
  void release(instant now) {
    if (!has_permit()) return;
    state_ = state::none;
    queue_.release(self_->id(), now);
  }

 private:
  enum class state : uint8_t { none, awaited, held };

  leader_actor::pointer self_;
  const node_share& share_;
  admission_queue& queue_;
  state state_ = state::none;
};

}  // namespace troupe
