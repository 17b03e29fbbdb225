#include "actors/runtime/compat/version.h"

#if !TROUPE_CAF_1

#include "actors/runtime/actor_thread.h"
#include "actors/runtime/workers.h"

namespace troupe::runtime {

void job_queue::append(caf::resumable* job) {
  const std::lock_guard lock(mutex_);
  jobs_.push_back(job);
  size_.store(jobs_.size(), std::memory_order_relaxed);
}

void job_queue::prepend(caf::resumable* job) {
  const std::lock_guard lock(mutex_);
  jobs_.push_front(job);
  size_.store(jobs_.size(), std::memory_order_relaxed);
}

caf::resumable* job_queue::take(bool head) {
  if (empty()) return nullptr;
  const std::lock_guard lock(mutex_);
  if (jobs_.empty()) return nullptr;
  auto* job = head ? jobs_.front() : jobs_.back();
  if (head)
    jobs_.pop_front();
  else
    jobs_.pop_back();
  size_.store(jobs_.size(), std::memory_order_relaxed);
  return job;
}

// CAF notifies with the mutex held, so the worker wakes only to wait for the mutex.
void worker_policy::external_enqueue(caf::scheduler::worker<worker_policy>* self,
                                     caf::resumable* job) {
  self->data().queue.append(job);
  auto& wait = self->data().waitdata;
  std::unique_lock lock(wait.lock);
  if (!wait.sleeping) return;
  lock.unlock();
  wait.cv.notify_one();
}

// A sleeping worker steals only every 10 ms, so one that has many jobs passes further ones on.
void worker_policy::internal_enqueue(caf::scheduler::worker<worker_policy>* self,
                                     caf::resumable* job) {
  constexpr size_t many = 16;
  auto& own = self->data().queue;
  if (own.size() < many)
    own.prepend(job);
  else
    self->system().scheduler().enqueue(job);
}

}  // namespace troupe::runtime

template <>
void caf::scheduler::worker<troupe::runtime::worker_policy>::run() {
  troupe::runtime::is_shared_by_actors = true;
  for (;;) {
    auto* job = policy_.dequeue(this);
    troupe::runtime::drop_unused_logger();
    const auto result = job->resume(this, max_throughput_);
    if (result == resumable::shutdown_execution_unit) return;
    if (result == resumable::resume_later)
      data_.queue.append(job);
    else
      intrusive_ptr_release(job);
  }
}

#endif
