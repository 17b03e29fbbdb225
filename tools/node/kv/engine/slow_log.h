// The commands that took this node's machine longest, for SLOWLOG.
//
// Thread safe. Nothing here is part of the state.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <deque>
#include <mutex>
#include <string>
#include <vector>

#include "tools/node/kv/engine/registry.h"

namespace troupe::kv {

class slow_log {
 public:
  struct record {
    int64_t id = 0;
    int64_t date = 0;  // seconds since 1970
    int64_t microseconds = 0;
    std::vector<std::string> words;  // shortened, as in Redis
  };

  // Measures a command until it is destroyed.
  class timer {
   public:
    // `log` may be null. A command that is `quick` is not worth two looks at the clock, unless the
    // threshold is that low too.
    timer(slow_log* log, words command, bool quick) : command_(command) {
      if (log == nullptr || (quick && log->threshold.load(std::memory_order_relaxed) >= 1000))
        return;
      log_ = log;
      began_ = std::chrono::steady_clock::now();
    }
    ~timer() {
      if (log_ != nullptr) log_->add(command_, std::chrono::steady_clock::now() - began_);
    }
    timer(const timer&) = delete;
    timer& operator=(const timer&) = delete;

   private:
    slow_log* log_ = nullptr;
    words command_;
    std::chrono::steady_clock::time_point began_;
  };

  static constexpr int64_t longest = 10'000;  // records
  std::atomic<int64_t> threshold = 10'000;    // microseconds; negative: nothing is kept
  std::atomic<int64_t> length = 128;

  // The newest first.
  std::deque<record> records() const;
  void reset();

 private:
  void add(words command, std::chrono::nanoseconds took);

  mutable std::mutex mutex_;
  std::deque<record> records_;
  int64_t next_id_ = 0;
};

}  // namespace troupe::kv
