// When the leader tells its followers of a commit. The next batch does that anyway, so a notice is
// sent only if none follows soon.
#pragma once

#include <utility>

#include "actors/protocol/context/node_context.h"
#include "actors/protocol/messages/alarm.h"

namespace troupe {

class commit_notice {
 public:
  explicit commit_notice(const node_context& node) : node_(node) {}

  void on_batch(instant now) {
    before_last_ = std::exchange(last_, now);
    pending_ = false;
    alarm_.cancel();
  }
  // Whether the last batch came within this time after the one before.
  bool batches_follow_within(duration gap) const { return last_ < before_last_ + gap; }

  // All batches are committed. Each tick wakes two threads, so the alarm is later while writes
  // follow each other, and in a busy process the notice waits for another tick of the leader.
  template <class Self>
  void on_commit(Self* self, instant now) {
    const auto delay = node_.config.timing.commit_notice();
    pending_ = true;
    if (!node_.policy->share.defers_work())
      alarm_.set(self, now + delay * (batches_follow_within(delay) ? 4 : 1));
  }

  // For each tick of the leader: whether the notice is due.
  template <class Self>
  bool on_tick(Self* self, const tick& t) {
    const bool rang = alarm_.on_tick(self, t);
    const bool paused = self->clock().now() >= last_ + node_.config.timing.heartbeat_interval;
    return (rang || paused) && take();
  }
  // Whether one is pending; it is not any more.
  bool take() { return std::exchange(pending_, false); }

 private:
  const node_context& node_;
  instant last_ = instant::min(), before_last_ = instant::min();  // batches
  bool pending_ = false;
  alarm alarm_;
};

}  // namespace troupe
