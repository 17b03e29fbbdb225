// Threads for actors that may block, where there are too many of them to detach each.
//
// One thread takes all that waits, and wakes the receivers of what was sent when it is done
// (wakeups.h). It may block at any time, so a monitor thread looks at a busy pool every 10 ms: it
// makes those wake-ups, and lets a further thread take what waits. A pool of one thread has no
// monitor, and defers nothing.
//
// While the process can start no thread, the actors wait, and the pool tries again every 100 ms.
#pragma once

#include <condition_variable>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <utility>

#include "actors/runtime/compat/mail.h"
#include "actors/runtime/compat/strand_scope.h"
#include "actors/runtime/wakeups.h"
#include "caf/resumable.hpp"

#if TROUPE_CAF_1
#include "caf/scheduler.hpp"
#else
#include "caf/execution_unit.hpp"
#endif

namespace troupe::runtime {

using compat::context;

// Thread safe. Threads start when there is work, and end when the pool's last actor has exited.
class thread_pool final : public context, public sleeper {
 public:
  // Each thread holds one result of this function, so that the system can wait for it.
  using token_source = std::function<std::shared_ptr<void>()>;

  // Its threads have this name, and belong to the current strand.
  thread_pool(caf::actor_system& system, size_t threads, token_source token,
              std::string name = "troupe.pool");

  // Call it from time to time. If no thread has become free for waiting actors since the last call,
  // it adds threads, so that actors that hang stop no others. These end when they are idle.
  void relieve();

  // A thread of this pool that has run out of work takes what waits in `next`, and so saves a
  // wake-up. New jobs of this pool wait for that as for any other job. `next` still has its own
  // threads while these are busy or hang. A pool of one thread does not help.
  void help(std::shared_ptr<thread_pool> next);

  void add_actor();
  void remove_actor();
  void wake() override;

#if TROUPE_CAF_1
  void schedule(caf::resumable* job) override { push(job); }
  void delay(caf::resumable* job) override { push(job); }
  void start() override {}
  void stop() override {}
#else
  void exec_later(caf::resumable* job) override { push(job); }
#endif

 private:
  static constexpr size_t max_threads = 256;

  void push(caf::resumable* job);
  bool needs_thread() const { return !jobs_.empty() && attentive_ == 0 && woken_ == 0; }
  void add_worker();
  // False when the process is at its limit of threads; then the pool tries again later.
  bool start_thread(void (thread_pool::*run)());
  void retry_later();
  void work();
  bool await_job(std::unique_lock<std::mutex>& lock);
  bool run(caf::resumable* job, bool flushes_first, std::unique_lock<std::mutex>& lock);
  // Null if none waits.
  caf::resumable* give_job();
  void watch();
  void monitor();

  caf::actor_system& home_;
  const size_t size_;
  const token_source token_;
  const std::string name_;
  const size_t strand_ = compat::strand_scope::current();
  wakeups deferred_;
  std::shared_ptr<thread_pool> helped_;  // its mutex is locked after this pool's
  std::mutex mutex_;
  std::condition_variable work_, busy_;
  std::deque<caf::resumable*> jobs_;  // each actor at most once, with a reference
  size_t actors_ = 0, threads_ = 0, idle_ = 0;
  size_t woken_ = 0;      // threads that were started or notified, and have not looked yet
  uint64_t period_ = 1;   // of the monitor
  size_t attentive_ = 0;  // threads that run a job which they took in this period
  bool has_monitor_ = false;
  bool lacks_thread_ = false;  // the last attempt to start one has failed
  bool retries_ = false;       // the next attempt is scheduled
  bool watched_ = false;       // a job was taken in this period
  bool stuck_ = false;         // jobs waited at the last relieve(), and none was taken since
};

// An actor that runs only in its pool.
template <class Base>
class pooled : public Base {
 public:
  pooled(caf::actor_config& config, std::shared_ptr<thread_pool> pool)
      : Base(config), pool_(std::move(pool)) {}

#if TROUPE_CAF_1
  bool enqueue(caf::mailbox_element_ptr mail, context* /*where*/) override {
    return Base::enqueue(std::move(mail), pool_.get());
  }
#else
  using Base::enqueue;
  void enqueue(caf::mailbox_element_ptr mail, context* /*where*/) override {
    Base::enqueue(std::move(mail), pool_.get());
  }
#endif
  void launch(context* /*where*/, bool lazy, bool hide) override {
    pool_->add_actor();
    this->attach_functor([pool = pool_] { pool->remove_actor(); });
    Base::launch(pool_.get(), lazy, hide);
  }

 private:
  const std::shared_ptr<thread_pool> pool_;
};

}  // namespace troupe::runtime
