// The worker threads of the tuned scheduler on CAF 0.17: CAF's worker loop without its dynamic_cast
// and logger lookup for each message. Their queue does not allocate for each job, and a thief does
// not walk through all of it.
#pragma once

#include <atomic>
#include <deque>
#include <mutex>

#include "caf/policy/work_stealing.hpp"
#include "caf/scheduler/coordinator.hpp"

namespace troupe::runtime {

// With a logger, CAF notes in a locked table which actor each thread runs, even if it was built to
// log nothing. Each spawn sets the logger again.
inline void drop_unused_logger() {
  if constexpr (CAF_LOG_LEVEL == CAF_LOG_LEVEL_QUIET)
    caf::logger::set_current_actor_system(nullptr);
}

// Thread safe. It has the interface of CAF's queue.
class job_queue {
 public:
  void append(caf::resumable* job);
  void prepend(caf::resumable* job);
  // Null when it is empty.
  caf::resumable* take_head() { return take(/*head=*/true); }
  caf::resumable* take_tail() { return take(/*head=*/false); }
  size_t size() const { return size_.load(std::memory_order_relaxed); }
  bool empty() const { return size() == 0; }

 private:
  caf::resumable* take(bool head);

  std::mutex mutex_;
  std::deque<caf::resumable*> jobs_;
  std::atomic<size_t> size_ = 0;  // so that idle workers poll without the mutex
};

struct worker_policy : caf::policy::work_stealing {
  struct worker_data : work_stealing::worker_data {
    using work_stealing::worker_data::worker_data;
    worker_data(const worker_data& other) : work_stealing::worker_data(other) {}

    job_queue queue;  // hides CAF's
  };

  static void external_enqueue(caf::scheduler::worker<worker_policy>* self, caf::resumable* job);
  static void internal_enqueue(caf::scheduler::worker<worker_policy>* self, caf::resumable* job);
};

}  // namespace troupe::runtime

template <>
void caf::scheduler::worker<troupe::runtime::worker_policy>::run();
