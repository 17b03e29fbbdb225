// Tells the log store how far the machine has applied, so that the node gets as far after a restart
// without a leader. While writes follow each other, it does so only once in an interval.
//
// Part of the state_machine actor.
#pragma once

#include "actors/protocol/context/node_context.h"
#include "actors/protocol/messages/alarm.h"
#include "caf/typed_event_based_actor.hpp"

namespace troupe {

class commit_notifier {
 public:
  commit_notifier(state_machine_actor::pointer self, const node_context& node)
      : self_(self), node_(node) {}

  void on_applied(const log_id& applied) {
    if (std::exchange(applied_, applied) == applied || pause_.armed()) return;
    if (self_->clock().now() < not_before_)
      pause_.set(self_, not_before_);
    else
      notify();
  }
  void on_tick(const tick& t) {
    if (pause_.on_tick(self_, t)) notify();
  }

 private:
  void notify() {
    self_->send(node_.store, note_committed{applied_});
    not_before_ = self_->clock().now() + node_.policy->share.commit_note_interval();
  }

  state_machine_actor::pointer self_;
  const node_context& node_;
  log_id applied_;
  instant not_before_ = instant::min();
  alarm pause_;
};

}  // namespace troupe
