// Measures how long writes take to each stage of their way through the leader. A batch counts once,
// by the command that waits longest.
#pragma once

#include <algorithm>
#include <array>
#include <deque>
#include <optional>
#include <utility>

#include "actors/protocol/board/measurements.h"
#include "proto/batch.h"

namespace troupe {

class write_times {
 public:
  explicit write_times(measurements& to) : to_(to) {}
  ~write_times() { to_.bytes_under_way = 0; }
  write_times(const write_times&) = delete;
  write_times& operator=(const write_times&) = delete;

  // The first command of the next batch has come.
  void on_arrived(instant now) { arrived_ = now; }
  // Batches of the leader's own are not measured.
  void on_appended(const batch& b, instant now) {
    const auto arrived = std::exchange(arrived_, std::nullopt);
    if (!arrived || b.kind() != batch_kind::commands) return;
    to_.batch_commands.add(b.count());
    to_.batch_bytes.add(b.size().value);
    under_way_.push_back({b.last_index(), b.size(), *arrived});
    note_bytes(bytes_ + b.size().value);
    reach(write_stage::appended, b.last_index(), now);
  }
  // All batches up to this entry are there.
  void reach(write_stage stage, log_index upto, instant now) {
    auto& next = next_[static_cast<size_t>(stage)];
    for (; next < first_ + under_way_.size() && under_way_[next - first_].last <= upto; ++next)
      to_.writes[static_cast<size_t>(stage)].add(now - under_way_[next - first_].arrived);
    for (; first_ < std::ranges::min(next_); ++first_) {
      note_bytes(bytes_ - under_way_.front().bytes.value);
      under_way_.pop_front();
    }
  }

 private:
  struct write {
    log_index last;
    byte_count bytes;
    instant arrived;
  };

  void note_bytes(byte_count now) {
    bytes_ = now;
    to_.bytes_under_way.store(now.value, std::memory_order_relaxed);
  }

  measurements& to_;
  std::optional<instant> arrived_;
  std::deque<write> under_way_;
  byte_count bytes_;  // in them
  // Batches are numbered: the first one under way, and for each stage the first that is not there.
  uint64_t first_ = 0;
  std::array<uint64_t, write_stages> next_{};
};

}  // namespace troupe
