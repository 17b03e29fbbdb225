// Notices a machine that is slow, hangs or has crashed. Its own actor cannot, and a timer for each
// node would keep idle groups awake. So one thread of each actor system samples the threads that
// run machines. Time is counted in samples, so a process that was suspended has no hang.
#pragma once

#include <atomic>
#include <functional>
#include <optional>
#include <string>

#include "actors/protocol/messages/news_messages.h"
#include "actors/protocol/recorder/crash_signals.h"
#include "actors/protocol/recorder/machine_activity.h"
#include "caf/fwd.hpp"

namespace troupe {

// Lives as long as a thread that has run a machine.
class monitored_thread {
 public:
  explicit monitored_thread(const machine_activity::slot& current);
  ~monitored_thread();
  monitored_thread(const monitored_thread&) = delete;
  monitored_thread& operator=(const monitored_thread&) = delete;

 private:
  const machine_activity::slot& current_;
  signal_stack stack_;
};

// What the samples of one machine mean.
class activity_watch {
 public:
  static constexpr duration interval = std::chrono::milliseconds(50);

  struct options {
    node_id node;
    std::string group;
    duration hang_timeout;
    bool blocks = false;  // it waits for a disk, so a delay is no request's fault
    std::function<void(handler_news)> tell;
  };

  // `of` outlives it.
  activity_watch(const machine_activity& of, options o) : activity_(of), options_(std::move(o)) {}
  ~activity_watch();
  activity_watch(const activity_watch&) = delete;
  activity_watch& operator=(const activity_watch&) = delete;

  // From now on, the monitor's thread calls the next three functions.
  void start(caf::actor_system& system);
  // Called in each interval while the machine works, and then until it returns false.
  bool sample();
  // Returns the request that has crashed.
  core::suspect on_crash(std::shared_ptr<void> hold);
  // Another machine has crashed, and takes this one with it. The members of this group must not
  // run that handler either.
  void on_crash_nearby(const core::suspect& request, std::shared_ptr<void> hold) const;

  // About how long the machine has applied entries since the last call. For any thread.
  duration take_apply_time() {
    return apply_samples_ == 0 ? duration() : apply_samples_.exchange(0) * interval;
  }

 private:
  void report(core::suspect::state is, std::string hang = "");

  const machine_activity& activity_;
  const options options_;
  caf::actor_system* system_ = nullptr;  // once it is started
  uint64_t step_ = 0;
  duration running_for_{};
  std::optional<core::suspect> reported_;
  std::atomic<int> apply_samples_ = 0;
};

}  // namespace troupe
