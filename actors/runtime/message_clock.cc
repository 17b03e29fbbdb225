#include "actors/runtime/compat/version.h"

#if !TROUPE_CAF_1

#include "actors/runtime/compat/thread.h"
#include "actors/runtime/message_clock.h"

namespace troupe::runtime {

void message_clock::start(caf::actor_system& system) {
  const std::lock_guard lock(mutex_);
  running_ = true;
  thread_ = compat::launch_thread(system, "troupe.clock", [this] { run(); });
}

void message_clock::stop() {
  std::unique_lock lock(mutex_);
  running_ = false;
  const auto dropped = std::exchange(waiting_, {});
  lock.unlock();
  changed_.notify_one();
  thread_.join();
}

void message_clock::schedule_message(time_point at, caf::strong_actor_ptr to,
                                     caf::mailbox_element_ptr mail) {
  std::unique_lock lock(mutex_);
  if (!running_) {
    lock.unlock();
    return others_.schedule_message(at, std::move(to), std::move(mail));
  }
  const auto added = waiting_.emplace(at, std::pair(std::move(to), std::move(mail)));
  const bool is_first = added == waiting_.begin();
  lock.unlock();
  if (is_first) changed_.notify_one();
}

void message_clock::cancel_all() {
  std::unique_lock lock(mutex_);
  const auto dropped = std::exchange(waiting_, {});
  lock.unlock();
  others_.cancel_all();
}

void message_clock::run() {
  for (wakeups deferred;;) {
    auto due = await_due();
    if (due.empty()) return;
    const wakeups::deferral deferral(deferred);
    for (auto& [at, m] : due) m.first->enqueue(std::move(m.second), nullptr);
  }
}

// Returns none after stop().
message_clock::messages message_clock::await_due() {
  messages due;
  for (std::unique_lock lock(mutex_); running_;) {
    for (const auto time = now(); !waiting_.empty() && waiting_.begin()->first <= time;)
      due.insert(due.end(), waiting_.extract(waiting_.begin()));
    if (!due.empty()) break;
    if (waiting_.empty())
      changed_.wait(lock);
    else
      changed_.wait_until(lock, time_point(waiting_.begin()->first));
  }
  return due;
}

}  // namespace troupe::runtime

#endif
