// The replies of a front (front.h) that are ready, but not delivered yet. They leave in order, a
// limited number in each time slice that the scheduler gives to the front.
//
// A reply puts its receiver at the head of this worker's job queue. If a thousand were delivered at
// once, each caller's next request would put the front ahead of the other callers, and so cost a
// slice of its own. And in CAF 0.17, a worker that steals a job locks and walks the whole queue.
#pragma once

#include <atomic>
#include <cstdint>
#include <deque>

#include "actors/protocol/messages/messages.h"
#include "actors/runtime/compat/interception.h"
#include "caf/message.hpp"

namespace troupe {

class reply_queue {
 public:
  static constexpr size_t replies_per_slice = 128;

  // Until the first slice begins, it delivers at once. Else `wants_slice` may become true.
  void add(compat::requester to, caf::message response, size_t result_bytes);
  void begin_slice(instant now);
  // A slice lasts while requests come, so a long one delivers a reply for each request.
  void on_request();
  void deliver_all();

  // Thread safe.
  bool wants_slice() const { return wants_slice_.load(std::memory_order_relaxed); }

 private:
  struct reply {
    compat::requester to;
    caf::message response;
    size_t bytes = 0;
  };

  void deliver(reply& r);
  void deliver_oldest();

  std::deque<reply> waiting_;
  size_t bytes_ = 0;
  std::atomic<bool> wants_slice_ = false;
  // -- of this slice --
  instant began_;
  size_t limit_ = SIZE_MAX, delivered_ = 0, requests_ = 0;
};

}  // namespace troupe
