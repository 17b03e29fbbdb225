// A thread that makes responses, one after the other.
#pragma once

#include <condition_variable>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <thread>

namespace troupe::http {

class worker {
 public:
  using job = std::function<void()>;

  worker();

  // The caller owns the job, and cancels it by letting go. So the queue is never longer than the
  // jobs that are still wanted.
  void add(std::weak_ptr<job> next);

 private:
  std::shared_ptr<job> take(const std::stop_token& stop);

  std::mutex mutex_;
  std::condition_variable_any added_;
  std::deque<std::weak_ptr<job>> jobs_;
  std::jthread thread_;
};

}  // namespace troupe::http
