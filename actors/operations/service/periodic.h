// A thread that calls a function at once and then after each interval, until it is destroyed. It is
// no actor, so it goes on when the actors hang. Steps of the wall clock do not affect it.
#pragma once

#include <chrono>
#include <functional>
#include <future>
#include <string>
#include <system_error>
#include <thread>

#include "absl/status/status.h"

namespace troupe::service {

// Calls `start`, which starts threads. The standard library throws if the system has none left.
absl::Status start_threads(const auto& start) try {
  start();
  return absl::OkStatus();
} catch (const std::system_error& e) {
  return absl::UnavailableError(std::string("cannot start a thread: ") + e.what());
}

class periodic {
 public:
  periodic(std::chrono::nanoseconds interval, std::function<void()> task)
      : thread_([stopped = stop_.get_future(), interval, task = std::move(task)] {
          do {
            task();
          } while (stopped.wait_for(interval) == std::future_status::timeout);
        }) {}
  ~periodic() {
    stop_.set_value();
    // The task itself may have dropped the last owner of this object.
    if (thread_.get_id() == std::this_thread::get_id()) thread_.detach();
  }

 private:
  std::promise<void> stop_;
  std::jthread thread_;
};

}  // namespace troupe::service
