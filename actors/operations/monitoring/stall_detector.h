// Finds out whether a node makes progress. Its board alone cannot tell: a node that hangs leaves
// its last good state there.
#pragma once

#include <future>
#include <mutex>

#include "actors/operations/monitoring/health.h"
#include "actors/protocol/edge/weak_handle.h"
#include "actors/raft.h"

namespace troupe::monitoring {

class stall_detector {
 public:
  static constexpr duration interval = std::chrono::milliseconds(500);

  // Counts one more interval, or ends the stall.
  static void extend(duration& stall, bool continues) {
    stall = continues ? stall + interval : duration();
  }

  explicit stall_detector(const raft& node) : node_(node) {}

  // Call it once in each interval, from a thread that runs no actors. Time is counted in ticks, so
  // a process that was suspended does not count as stalled.
  void tick();
  // From any thread.
  stalls get() const;

 private:
  const weak_handle<raft> node_;
  // One request to each actor is pending at a time.
  std::future<result<status>> from_server_;
  std::future<raft_errc> from_machine_;
  metrics before_;
  uint64_t steps_before_ = 0;
  mutable std::mutex mutex_;
  stalls stalls_;
};

}  // namespace troupe::monitoring
