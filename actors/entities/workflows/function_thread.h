// A function on a stack of its own, which runs only while its caller waits for it.
//
// It is a thread and no fiber, since a shard changes threads. A compiler may keep the address of a
// thread_local, such as `errno`, across a step, and the C++ runtime keeps the caught exceptions of
// each thread.
#pragma once

#include <exception>
#include <functional>
#include <memory>
#include <optional>
#include <semaphore>
#include <thread>

#include "actors/protocol/recorder/machine_activity.h"

namespace troupe::entity_detail {

class function_thread {
 public:
  // Null if the system has no thread left. The function begins at the first resume().
  static std::unique_ptr<function_thread> start(std::function<void()> function);
  // Lets a parked function end first.
  ~function_thread();
  function_thread(const function_thread&) = delete;
  function_thread& operator=(const function_thread&) = delete;

  // Runs the function until it parks or ends, and throws what it has thrown.
  void resume();
  bool has_ended() const { return has_ended_; }

  // For the function. Returns at the next resume(); or false, and then the function must end.
  bool park();

 private:
  function_thread() = default;

  void run(const std::function<void()>& function);
  bool await_turn();

  std::binary_semaphore for_function_{0}, for_caller_{0};
  // The semaphores guard these.
  machine_activity* activity_ = nullptr;  // the caller's, so that a crash is blamed on its handler
  std::optional<machine_activity::helper_scope> working_;
  std::exception_ptr thrown_;
  bool is_dropped_ = false, has_ended_ = false;
  std::jthread thread_;
};

}  // namespace troupe::entity_detail
