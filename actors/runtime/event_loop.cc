#include "actors/runtime/compat/version.h"

#if !TROUPE_CAF_1

#include <utility>

#include "actors/runtime/actor_thread.h"
#include "actors/runtime/compat/thread.h"
#include "actors/runtime/event_loop.h"
#include "actors/runtime/prefetch.h"
#include "actors/runtime/workers.h"

namespace troupe::runtime {

event_loop::event_loop(caf::actor_system& system, std::string name)
    : own_(std::make_unique<multiplexer>(&system)),
      sockets_(*own_),
      name_(std::move(name)),
      supervisor_(sockets_.make_supervisor()),
      thread_(compat::launch_thread(system, name_.c_str(), [this] { sockets_.run(); })) {
  sockets_.thread_id(thread_.get_id());
}

void event_loop::stop() {
  supervisor_ = nullptr;
  if (thread_.joinable()) thread_.join();
}

void event_loop::push(caf::resumable* job) {
  std::unique_lock lock(mutex_);
  ready_.emplace_back(job, /*add_ref=*/false);
  if (posted_) return;
  lock.unlock();
  request_wakeup();
}

void event_loop::wake() {
  std::unique_lock lock(mutex_);
  if (ready_.empty() || std::exchange(posted_, true)) return;
  lock.unlock();
  sockets_.post([this] { run(); });
}

void event_loop::run() {
  constexpr int max_hops = 8;  // then the sockets have their turn
  const wakeups::deferral deferral(deferred_);
  drop_unused_logger();
  is_shared_by_actors = true;
  for (int hop = 0; hop < max_hops; ++hop) {
    std::unique_lock lock(mutex_);
    running_.swap(ready_);
    posted_ = !running_.empty();
    if (!posted_) return;
    lock.unlock();
    for (auto& job : running_) {
      prefetch(static_cast<const caf::scheduled_actor*>(job.get()));
      sockets_.resume(std::move(job));
    }
    running_.clear();
  }
  sockets_.post([this] { run(); });
}

}  // namespace troupe::runtime

#endif
