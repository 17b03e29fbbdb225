// How many bytes may be on their way to one follower: congestion control by a model of the path.
//
// The path is a pipe with a rate and a least round trip. Once the bytes under way fill the pipe,
// more of them only wait in a queue. So the target is what the pipe delivers in its least round
// trip plus an allowance: another round trip, or 25 ms where that is longer. The allowance has two
// uses. It lets the window find the rate: with more under way than the path holds, the measured
// rate grows as long as the path has more. And it covers the follower's flush, whose time is part
// of the round trip and may grow with the bytes that are flushed together.
//
// The model follows BBR: Cardwell et al., "BBR: Congestion-Based Congestion Control", ACM Queue
// 14(5), 2016. The rate is sampled over whole round trips, so it does not matter whether
// acknowledgements come one by one or all after one flush
// (draft-cheng-iccrg-delivery-rate-estimation). Requests are not paced: they are large and few, and
// each is sent when another one was answered.
//
// A value, not thread safe. Times are the caller's clock.
#pragma once

#include <array>

#include "../../proto/ids.h"

namespace troupe::core {

class window {
 public:
  // The target never exceeds `ceiling`.
  explicit window(byte_count ceiling) : ceiling_(ceiling) {}

  // The bytes that should be under way. One request may always be, however small the target is.
  byte_count target() const;
  // How long `size` bytes may take, generously: the time at half the measured rate, or by
  // timing::slowest_per_byte before there is a rate.
  duration time_for(byte_count size) const;

  // What the window remembers of a request that is under way.
  struct mark {
    instant sent;
    instant sent_before;   // when the newest request that was delivered by then was sent,
    instant delivered_at;  // and when it was delivered
    uint64_t delivered = 0;
    bool full = false;  // the target was nearly reached, so the path limits the rate
    bool draining = false;
  };
  // A request of `size` bytes is sent while `under_way` other bytes are.
  mark on_sent(byte_count size, byte_count under_way, instant now);
  // A request was answered; the order does not matter.
  void on_delivered(const mark& m, byte_count size, instant now);
  // The path may have changed: forget all measurements.
  void on_lost() { *this = window(ceiling_); }

 private:
  // Bytes a second; 0 before the first measurement.
  double rate() const;
  duration delay() const;
  void measure_rate(const mark& m, byte_count size, duration round_trip, instant now);
  void measure_round_trip(const mark& m, duration round_trip, instant now);

  byte_count ceiling_;
  uint64_t delivered_ = 0;
  instant delivered_at_, sent_before_;

  // The greatest rate of each of the last rounds. A round ends when a request is answered that was
  // sent after the round began.
  std::array<double, 4> rates_{};
  size_t round_ = 0;
  uint64_t round_began_ = 0;

  duration least_{0};  // the least round trip of a request with payload
  instant least_at_;
  bool draining_ = false;  // the queue is being emptied, to measure the least round trip again
};

}  // namespace troupe::core
