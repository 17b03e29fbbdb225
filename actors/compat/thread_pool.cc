#include "actors/compat/thread_pool.h"

#include <algorithm>
#include <thread>

#include "caf/actor_system.hpp"

#if !TROUPE_CAF_1
#include "caf/scoped_execution_unit.hpp"
#endif

namespace troupe::compat {
namespace {

constexpr size_t messages_per_turn = 64;
constexpr std::chrono::seconds idle_timeout(10);

}  // namespace

thread_pool::thread_pool(caf::actor_system& system, size_t threads, token_source token)
    :
#if !TROUPE_CAF_1
      context(&system),
#endif
      home_(system),
      size_(threads),
      token_(std::move(token)) {
}

void thread_pool::add_actor() {
  const std::lock_guard lock(mutex_);
  ++actors_;
}

void thread_pool::remove_actor() {
  const std::lock_guard lock(mutex_);
  if (--actors_ == 0) work_.notify_all();
}

void thread_pool::push(caf::resumable* job) {
  std::unique_lock lock(mutex_);
  jobs_.push_back(job);
  if (idle_ < jobs_.size() && threads_ < size_) add_thread();
  const bool wakes = idle_ > 0;
  lock.unlock();
  if (wakes) work_.notify_one();
}

void thread_pool::relieve() {
  const std::lock_guard lock(mutex_);
  const bool waiting = !jobs_.empty() && idle_ == 0;
  if (!std::exchange(stuck_, waiting) || !waiting) return;
  for (auto more = std::min({threads_, jobs_.size(), max_threads - threads_}); more > 0; --more)
    add_thread();
}

void thread_pool::add_thread() {
  ++threads_;
  std::thread([token = token_(), pool = shared_from_this()] { pool->work(); }).detach();
}

// Null: the thread is not needed any more.
caf::resumable* thread_pool::next_job(std::unique_lock<std::mutex>& lock) {
  while (jobs_.empty()) {
    if (actors_ == 0) return nullptr;
    ++idle_;
    const bool timed_out = work_.wait_for(lock, idle_timeout) == std::cv_status::timeout;
    --idle_;
    if (timed_out && threads_ > size_ && jobs_.empty()) return nullptr;
  }
  stuck_ = false;
  auto* job = jobs_.front();
  jobs_.pop_front();
  return job;
}

// The context of a running actor is not the pool: the receivers of its messages would run here.
void thread_pool::work() {
#if TROUPE_CAF_1
  auto& others = home_.scheduler();
#else
  caf::scoped_execution_unit others(&home_);
#endif
  std::unique_lock lock(mutex_);
  while (auto* job = next_job(lock)) {
    lock.unlock();
    const bool again = job->resume(&others, messages_per_turn) == caf::resumable::resume_later;
    if (!again) intrusive_ptr_release(job);
    lock.lock();
    if (again) jobs_.push_back(job);
  }
  --threads_;
}

}  // namespace troupe::compat
