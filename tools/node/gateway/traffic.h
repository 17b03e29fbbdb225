// What the gateway has seen of its clients, for monitors.
#pragma once

#include <array>
#include <cstdint>
#include <mutex>

#include "tools/node/gateway/connection/action.h"

namespace troupe::tools {

struct traffic {
  uint64_t connections = 0;       // now
  uint64_t most_connections = 0;  // that may be open
  uint64_t waiting = 0;           // for elements, now
  uint64_t tracking = 0;          // clients that track keys, now
  uint64_t accepted = 0;          // since the start, as the rest
  size_t answer_bytes = 0;        // that clients have requested and not taken, at the moment
  kv::memory_gauge::reading memory;
  redis::command_counts commands;
  std::array<uint64_t, redis::failures>
      failures{};  // runs of commands that the node refused or lost
};

// The gateway leaves it here once in a while, and any thread reads it.
class shown_traffic {
 public:
  void show(const traffic& now) {
    const std::lock_guard lock(mutex_);
    shown_ = now;
  }
  traffic get() const {
    const std::lock_guard lock(mutex_);
    return shown_;
  }

 private:
  mutable std::mutex mutex_;
  traffic shown_;
};

}  // namespace troupe::tools
