#include "actors/runtime/thread_pool.h"

#include <algorithm>
#include <optional>
#include <thread>

#include "actors/compat/thread.h"
#include "actors/runtime/prefetch.h"
#include "caf/actor_system.hpp"
#include "caf/scheduled_actor.hpp"

#if !TROUPE_CAF_1
#include "caf/scoped_execution_unit.hpp"
#endif

namespace troupe::runtime {
namespace {

constexpr size_t messages_per_turn = 64;
constexpr size_t jobs_per_flush = 64;
constexpr std::chrono::milliseconds monitor_period(10);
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
  if (--actors_ > 0) return;
  work_.notify_all();
  busy_.notify_all();
}

void thread_pool::push(caf::resumable* job) {
  std::unique_lock lock(mutex_);
  jobs_.push_back(job);
  if (!needs_thread()) return;
  lock.unlock();
  request_wakeup();
}

void thread_pool::wake() {
  std::unique_lock lock(mutex_);
  if (!needs_thread() || (idle_ == 0 && threads_ >= size_)) return;
  ++woken_;
  if (idle_ == 0) return ++threads_, start_thread(&thread_pool::work);
  lock.unlock();
  work_.notify_one();
}

void thread_pool::relieve() {
  const std::lock_guard lock(mutex_);
  const bool waiting = !jobs_.empty() && idle_ == 0;
  if (!std::exchange(stuck_, waiting) || !waiting) return;
  for (auto more = std::min({threads_, jobs_.size(), max_threads - threads_}); more > 0; --more)
    ++threads_, ++woken_, start_thread(&thread_pool::work);
}

void thread_pool::start_thread(void (thread_pool::*run)()) {
  auto token = token_();
  // The hooks belong to the system, and an unprepared one may end before the thread does.
  const bool system_waits = token != nullptr;
  auto body = [this, run, held = std::move(token), pool = shared_from_this()] { (this->*run)(); };
  if (system_waits)
    compat::launch_thread(home_, "troupe.pool", std::move(body)).detach();
  else
    std::thread(std::move(body)).detach();
}

// False: the thread is not needed any more. Any thread that wakes looks at the queue, so it does
// not matter whether it is the one that was notified.
bool thread_pool::await_job(std::unique_lock<std::mutex>& lock) {
  if (jobs_.empty()) lock.unlock(), deferred_.flush(), lock.lock();
  while (jobs_.empty()) {
    if (actors_ == 0) return false;
    ++idle_;
    bool timed_out = false;
    if (threads_ > size_)
      timed_out = work_.wait_for(lock, idle_timeout) == std::cv_status::timeout;
    else
      work_.wait(lock);
    --idle_;
    if (woken_ > 0) --woken_;
    if (timed_out && threads_ > size_ && jobs_.empty()) return false;
  }
  return true;
}

// The context of a running actor is not the pool: the receivers of its messages would run here.
void thread_pool::work() {
#if TROUPE_CAF_1
  auto& others = home_.scheduler();
#else
  caf::scoped_execution_unit others(&home_);
#endif
  std::optional<wakeups::deferral> deferral;
  if (size_ > 1) deferral.emplace(deferred_);
  std::unique_lock lock(mutex_);
  if (woken_ > 0) --woken_;
  for (size_t taken = 1; await_job(lock); ++taken) {
    auto* job = jobs_.front();
    jobs_.pop_front();
    stuck_ = false;
    ++attentive_;
    watch();
    const auto began = period_;
    lock.unlock();
    prefetch(static_cast<const caf::scheduled_actor*>(job));
    const bool again = job->resume(&others, messages_per_turn) == caf::resumable::resume_later;
    if (!again) intrusive_ptr_release(job);
    if (taken % jobs_per_flush == 0) deferred_.flush();
    lock.lock();
    if (period_ == began) --attentive_;
    if (again) jobs_.push_back(job);
  }
  --threads_;
}

// -- the monitor ----------------------------------------------------------------------------------

void thread_pool::watch() {
  if (size_ == 1 || std::exchange(watched_, true)) return;
  if (std::exchange(has_monitor_, true)) return busy_.notify_one();
  start_thread(&thread_pool::monitor);
}

// It goes on while any thread is at a job, which may yet request a wake-up and block again.
void thread_pool::monitor() {
  std::unique_lock lock(mutex_);
  for (;;) {
    busy_.wait(lock, [this] { return watched_ || idle_ < threads_ || actors_ == 0; });
    if (actors_ == 0 && !std::exchange(watched_, false)) break;
    lock.unlock();
    std::this_thread::sleep_for(monitor_period);
    lock.lock();
    ++period_;
    attentive_ = 0;
    watched_ = false;
    lock.unlock();
    deferred_.flush();
    wake();
    lock.lock();
  }
  has_monitor_ = false;
}

}  // namespace troupe::runtime
