// The replies of a front (front.h) that are ready, but not delivered yet. They leave in order, a
// limited number in each turn that the scheduler gives to the front.
//
// A reply puts its receiver at the head of this worker's job queue. If a thousand were delivered at
// once, each caller's next request would put the front ahead of the other callers, and so cost a
// turn of its own. And in CAF 0.17, a worker that steals a job locks and walks the whole queue.
#pragma once

#include <atomic>
#include <cstdint>
#include <deque>

#include "actors/protocol/messages/messages.h"
#include "caf/message.hpp"
#include "caf/response_promise.hpp"

namespace troupe {

class reply_queue {
 public:
  static constexpr size_t replies_per_turn = 128;

  // Until the first turn begins, it delivers at once. Else `wants_turn` may become true.
  void add(caf::response_promise promise, caf::message response, size_t result_bytes);
  void begin_turn(instant now);
  // A turn lasts while requests come, so a long one delivers a reply for each request.
  void on_request();
  void deliver_all();

  // Thread safe.
  bool wants_turn() const { return wants_turn_.load(std::memory_order_relaxed); }

 private:
  struct reply {
    caf::response_promise promise;
    caf::message response;
    size_t bytes = 0;
  };

  void deliver(reply& r);
  void deliver_oldest();

  std::deque<reply> waiting_;
  size_t bytes_ = 0;
  std::atomic<bool> wants_turn_ = false;
  // -- of this turn --
  instant began_;
  size_t limit_ = SIZE_MAX, delivered_ = 0, requests_ = 0;
};

}  // namespace troupe
