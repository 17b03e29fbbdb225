// The replies of one connection, from the moment when room is granted for them until they are sent,
// and their share of the budget that all connections have together.
#pragma once

#include <functional>
#include <string>
#include <utility>

#include "tools/node/gateway/connection/budget.h"

namespace troupe::redis {

class output_buffer {
 public:
  // `max_bytes`: with so many ready, nothing more is granted.
  output_buffer(budget& shared, std::function<void()> wake, size_t max_bytes)
      : share_(shared, std::move(wake)), max_bytes_(max_bytes) {}

  // Those that are next in order. Call charge() after adding some.
  std::string& ready() { return ready_; }
  bool has_ready() const { return !ready_.empty(); }
  // Those that wait for an earlier one are kept elsewhere.
  void count_waiting(size_t bytes) { waiting_ += bytes; }
  void make_ready(std::string& waiting) {
    ready_ += waiting;
    waiting_ -= waiting.size();
    std::string().swap(waiting);
  }
  size_t waiting_bytes() const { return waiting_; }
  size_t bytes() const { return ready_.size() + waiting_; }

  // A client that requests much and reads nothing must not make the node hold all of it. If the
  // budget refuses, the connection waits in its queue.
  bool try_grant(size_t bytes) {
    if (ready_.size() >= max_bytes_) return false;
    const bool granted = share_.try_hold(to_be_sent() + bytes);
    queued_ |= !granted;
    granted_ += granted ? bytes : 0;
    return granted;
  }
  // Only from what a connection has without the budget.
  bool try_grant_free(size_t bytes) {
    if (granted_ + waiting_ + bytes > budget::free_bytes) return false;
    granted_ += bytes;
    charge();
    return true;
  }
  void release(size_t& granted) { granted_ -= std::exchange(granted, 0); }
  // Leaves the budget's queue, unless a grant was refused since the last call.
  void end_round() {
    if (!std::exchange(queued_, false)) share_.leave_line();
  }

  // The budget counts them until on_sent().
  std::string take() {
    unsent_ += ready_.size();
    return std::exchange(ready_, {});
  }
  void on_sent() {
    unsent_ = 0;
    charge();
  }
  void charge() { share_.hold(to_be_sent()); }
  // Whether a client that does not ask for its replies has too many: for one, or beside others.
  bool overflows() const {
    constexpr size_t most = 32 << 20, most_when_pressed = 64 << 10;
    return to_be_sent() > most || (pressed() && unsent_ > 0 && ready_.size() > most_when_pressed);
  }
  bool pressed() const { return share_.pressed(); }

 private:
  size_t to_be_sent() const { return granted_ + bytes() + unsent_; }

  budget::share share_;
  const size_t max_bytes_;
  std::string ready_;
  size_t waiting_ = 0, granted_ = 0, unsent_ = 0;
  bool queued_ = false;
};

}  // namespace troupe::redis
