#include "actors/entities/tasks/worker_threads.h"

#include <pthread.h>

#include <condition_variable>
#include <deque>
#include <mutex>
#include <thread>
#include <utility>

#include "actors/operations/service/detached_call.h"
#include "actors/operations/service/periodic.h"
#include "actors/protocol/recorder/crash_signals.h"
#include "caf/send.hpp"

namespace troupe::entity_detail {

struct worker_threads::shared {
  // A thread counts as idle before its result arrives, so the next job starts no further one.
  void serve(job work) {
    constexpr std::chrono::minutes idle_timeout(1);
    ::pthread_setname_np(::pthread_self(), "troupe.task");
    const signal_stack for_overflows;
    for (;;) {
      auto result = std::exchange(work, nullptr)();
      std::unique_lock lock(mutex);
      if (const auto to = caf::actor_cast<caf::actor>(receiver))
        caf::anon_send(to, std::move(result));
      ++idle;
      const auto end = std::chrono::steady_clock::now() + idle_timeout;
      for (bool has_timed_out = false; jobs.empty() && receiver && !has_timed_out;) {
        has_timed_out = changed.wait_until(lock, end) == std::cv_status::timeout;
        is_waking = false;
      }
      --idle;
      if (jobs.empty()) return;
      work = std::move(jobs.front());
      jobs.pop_front();
      wake_next();
    }
  }

  // Threads wake each other in a chain, so that a burst of quick jobs needs only a few of them.
  void wake_next() {
    if (!jobs.empty() && !std::exchange(is_waking, true)) changed.notify_one();
  }

  std::mutex mutex;
  std::condition_variable changed;
  caf::actor_addr receiver;  // null: the actor system may be gone
  std::deque<job> jobs;      // at most one for each idle thread
  size_t idle = 0;
  bool is_waking = false;  // an idle thread is notified, and has not run yet
};

worker_threads::worker_threads(caf::actor_addr receiver) : shared_(std::make_shared<shared>()) {
  shared_->receiver = std::move(receiver);
}

worker_threads::~worker_threads() {
  service::detached_call::guard_exit();
  std::deque<job> dropped;
  const std::lock_guard lock(shared_->mutex);
  shared_->receiver = nullptr;
  dropped.swap(shared_->jobs);
  shared_->changed.notify_all();
}

absl::Status worker_threads::run(job work) {
  work = [call = std::make_shared<service::detached_call>(), inner = std::move(work)] {
    return inner();
  };
  if (const std::lock_guard lock(shared_->mutex); shared_->jobs.size() < shared_->idle) {
    shared_->jobs.push_back(std::move(work));
    shared_->wake_next();
    return absl::OkStatus();
  }
  return service::start_threads(
      [&] { std::thread(&shared::serve, shared_, std::move(work)).detach(); });
}

}  // namespace troupe::entity_detail
