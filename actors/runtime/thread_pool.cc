#include "actors/runtime/thread_pool.h"

#include <algorithm>
#include <optional>
#include <system_error>
#include <thread>

#include "actors/runtime/compat/thread.h"
#include "actors/runtime/prefetch.h"
#include "caf/actor_system.hpp"
#include "caf/event_based_actor.hpp"
#include "caf/scheduled_actor.hpp"
#include "proto/trace.h"

#if !TROUPE_CAF_1
#include "caf/scoped_execution_unit.hpp"
#endif

namespace troupe::runtime {
namespace {

constexpr size_t messages_per_slice = 64;
constexpr size_t jobs_per_flush = 64;
constexpr std::chrono::milliseconds monitor_period(10);
constexpr std::chrono::milliseconds retry_period(100);
constexpr std::chrono::seconds idle_timeout(10);

}  // namespace

thread_pool::thread_pool(caf::actor_system& system, size_t threads, token_source token,
                         std::string name)
    :
#if !TROUPE_CAF_1
      context(&system),
#endif
      home_(system),
      size_(threads),
      token_(std::move(token)),
      name_(std::move(name)) {
}

void thread_pool::help(std::shared_ptr<thread_pool> next) {
  const std::lock_guard lock(mutex_);
  if (size_ > 1) helped_ = std::move(next);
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
  if (idle_ == 0) return add_worker();
  ++woken_;
  lock.unlock();
  work_.notify_one();
}

void thread_pool::relieve() {
  const std::lock_guard lock(mutex_);
  const bool waiting = !jobs_.empty() && idle_ == 0;
  if (!std::exchange(stuck_, waiting) || !waiting) return;
  for (auto more = std::min({threads_, jobs_.size(), max_threads - threads_}); more > 0; --more)
    add_worker();
}

void thread_pool::add_worker() {
  if (!start_thread(&thread_pool::work)) return;
  ++threads_;
  ++woken_;
}

bool thread_pool::start_thread(void (thread_pool::*run)()) try {
  if (retries_) return false;
  auto token = token_();
  // The hooks belong to the system, and an unprepared one may end before the thread does.
  const bool system_waits = token != nullptr;
  auto body = [this, run, held = std::move(token), pool = shared_from_this()] { (this->*run)(); };
  if (system_waits)
    compat::launch_thread(home_, name_.c_str(), std::move(body)).detach();
  else
    std::thread(std::move(body)).detach();
  lacks_thread_ = false;
  return true;
} catch (const std::system_error& e) {
  if (!std::exchange(lacks_thread_, true))
    TROUPE_EVENT(warn) << "cannot start a thread, and waits until it can: " << e.what();
  retry_later();
  return false;
}

// The timer is an actor of CAF's scheduler, which has its threads already.
void thread_pool::retry_later() {
  if (std::exchange(retries_, true)) return;
  const auto retry = [this, held = token_(), pool = shared_from_this()] {
    std::unique_lock lock(mutex_);
    retries_ = false;
    if (idle_ < threads_) watch();
    lock.unlock();
    wake();
  };
  home_.spawn<caf::hidden>([retry](caf::event_based_actor* self) -> caf::behavior {
    self->delayed_send(self, retry_period, caf::tick_atom_v);
    return {[self, retry](caf::tick_atom) {
      self->quit();
      retry();
    }};
  });
}

// False: the thread is not needed any more. Any thread that wakes looks at the queue, so it does
// not matter whether it is the one that was notified.
bool thread_pool::await_job(std::unique_lock<std::mutex>& lock) {
  if (jobs_.empty()) {
    lock.unlock();
    deferred_.flush();
    lock.lock();
  }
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

caf::resumable* thread_pool::give_job() {
  const std::lock_guard lock(mutex_);
  if (jobs_.empty()) return nullptr;
  auto* job = jobs_.front();
  jobs_.pop_front();
  return job;
}

// Returns whether the job has more to do. The context of a running actor is not the pool: the
// receivers of its messages would run here.
bool thread_pool::run(caf::resumable* job, bool flushes_first, std::unique_lock<std::mutex>& lock) {
#if TROUPE_CAF_1
  auto& others = home_.scheduler();
#else
  thread_local caf::scoped_execution_unit others(&home_);
#endif
  ++attentive_;
  watch();
  const auto began = period_;
  lock.unlock();
  if (flushes_first) deferred_.flush();
  prefetch(static_cast<const caf::scheduled_actor*>(job));
  const bool again = job->resume(&others, messages_per_slice) == caf::resumable::resume_later;
  if (!again) intrusive_ptr_release(job);
  lock.lock();
  if (period_ == began) --attentive_;
  return again;
}

void thread_pool::work() {
  const compat::strand_scope scope(strand_);
  std::optional<wakeups::deferral> deferral;
  if (size_ > 1) deferral.emplace(deferred_);
  std::unique_lock lock(mutex_);
  if (woken_ > 0) --woken_;
  for (size_t taken = 1; await_job(lock); ++taken) {
    auto* job = jobs_.front();
    jobs_.pop_front();
    stuck_ = false;
    if (run(job, taken % jobs_per_flush == 0, lock)) jobs_.push_back(job);
    while (jobs_.empty() && helped_ && (job = helped_->give_job()) != nullptr)
      if (run(job, /*flushes_first=*/true, lock)) helped_->push(job);
  }
  --threads_;
}

// -- the monitor ----------------------------------------------------------------------------------

void thread_pool::watch() {
  if (size_ == 1 || std::exchange(watched_, true)) return;
  if (has_monitor_) return busy_.notify_one();
  has_monitor_ = watched_ = start_thread(&thread_pool::monitor);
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
