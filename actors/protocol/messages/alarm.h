// One deadline of an actor. It needs at most one delayed message at a time.
//
// CAF cannot cancel a delayed message. When the deadline moves later, as an election timer does
// with each heartbeat, no message is sent: the one under way arrives early and is then sent again.
#pragma once

#include <atomic>
#include <optional>

#include "actors/protocol/messages/messages.h"

namespace troupe {

class alarm {
 public:
  // Sends `self` a tick at `deadline`. A tick may also come earlier; on_tick refuses it.
  template <class Self>
  void set(Self* self, instant deadline) {
    deadline_ = deadline;
    if (pending_ && *pending_ <= deadline) return;
    send(self);
  }

  // The same, unless it is set for an earlier time.
  template <class Self>
  void set_by(Self* self, instant deadline) {
    if (!deadline_ || deadline < *deadline_) set(self, deadline);
  }

  void cancel() { deadline_.reset(); }
  std::optional<instant> deadline() const { return deadline_; }
  bool armed() const { return deadline_.has_value(); }

  // Whether the deadline has come; it is then no longer set. An early tick is sent again.
  template <class Self>
  bool on_tick(Self* self, const tick& t) {
    if (t.epoch != epoch_) return false;
    pending_.reset();
    if (!deadline_) return false;
    if (self->clock().now() < *deadline_) {
      send(self);
      return false;
    }
    deadline_.reset();
    return true;
  }

 private:
  template <class Self>
  void send(Self* self) {
    pending_ = deadline_;
    epoch_ = ++epochs_;
    self->scheduled_send(self, *deadline_, tick{epoch_});
  }

  // Of all alarms, so that no two of one actor take each other's ticks.
  static inline std::atomic<uint64_t> epochs_ = 0;

  std::optional<instant> deadline_;
  std::optional<instant> pending_;
  uint64_t epoch_ = 0;
};

}  // namespace troupe
