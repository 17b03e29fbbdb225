#include "actors/compat/workers.h"

#include "actors/compat/wakeups.h"

namespace troupe::compat {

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
  head ? jobs_.pop_front() : jobs_.pop_back();
  size_.store(jobs_.size(), std::memory_order_relaxed);
  return job;
}

// A sleeping worker steals only every 10 ms, so one that has many jobs passes further ones on.
void worker_policy::internal_enqueue(caf::scheduler::worker<worker_policy>* self,
                                     caf::resumable* job) {
  constexpr size_t many = 16;
  auto& own = self->data().queue;
  own.size() < many ? own.prepend(job) : self->system().scheduler().enqueue(job);
}

// The next worker has its turn when this one is woken. So a thread that defers its wake-ups gives
// all its jobs to one worker.
class workers::waker final : public sleeper {
 public:
  waker(worker_policy::worker_data& worker, std::atomic<size_t>& next)
      : worker_(worker), next_(next) {}

  void push(caf::resumable* job) {
    worker_.queue.append(job);
    request_wakeup();
  }

  void wake() override {
    ++next_;
    std::unique_lock lock(worker_.waitdata.lock);
    const bool needed = worker_.waitdata.sleeping && !worker_.queue.empty();
    lock.unlock();
    if (needed) worker_.waitdata.cv.notify_one();
  }

 private:
  worker_policy::worker_data& worker_;
  std::atomic<size_t>& next_;
};

void workers::start() {
  coordinator::start();
  for (size_t i = 0; i < num_workers(); ++i)
    wakers_.push_back(std::make_shared<waker>(worker_by_id(i)->data(), next_));
}

void workers::enqueue(caf::resumable* job) { wakers_[next_ % wakers_.size()]->push(job); }

}  // namespace troupe::compat

template <>
void caf::scheduler::worker<troupe::compat::worker_policy>::run() {
  for (;;) {
    auto* job = policy_.dequeue(this);
    troupe::compat::drop_unused_logger();
    const auto result = job->resume(this, max_throughput_);
    if (result == resumable::shutdown_execution_unit) return;
    result == resumable::resume_later ? data_.queue.append(job) : intrusive_ptr_release(job);
  }
}
