// Bounds the bytes of client requests that a leader works on. Beyond the bound clients get `busy`
// at once.
#pragma once

#include <algorithm>
#include <deque>
#include <utility>

#include "actors/protocol/messages/messages.h"
#include "proto/check.h"

namespace troupe {

class work_bound {
 public:
  explicit work_bound(byte_count most) : most_(most) {}

  // A write counts until it is applied and on this node's disk, a read until it is confirmed.
  // Its `share` of a host's memory does not limit the size of a single request.
  bool allows(size_t bytes, byte_count share) const {
    return under_way_ + bytes <= (under_way_ ? std::min(most_, share) : most_);
  }
  void add(size_t bytes) { under_way_ += bytes; }
  void remove(size_t bytes) {
    TROUPE_CHECK(bytes <= under_way_.value, "the cost of a request is removed once");
    under_way_ = under_way_ - bytes;
  }
  void resize(size_t from, size_t to) { remove(from), add(to); }

  // Writes of `bytes` bytes, up to the entry `last`, went to the machine.
  void on_committed(log_index last, size_t bytes) { committed_.emplace_back(last, bytes); }
  void on_applied(log_index upto) {
    applied_ = std::max(applied_, upto);
    finish();
  }
  void on_flushed(log_index upto) {
    flushed_ = std::max(flushed_, upto);
    finish();
  }

  // The cost of a write. A barrier has no bytes, but costs something, too.
  static constexpr size_t cost(size_t bytes) { return bytes + 64; }

 private:
  void finish() {
    const auto upto = std::min(applied_, flushed_);
    for (; !committed_.empty() && committed_.front().first <= upto; committed_.pop_front())
      remove(committed_.front().second);
  }

  byte_count most_;
  byte_count under_way_;
  std::deque<std::pair<log_index, size_t>> committed_;
  log_index applied_, flushed_;
};

}  // namespace troupe
