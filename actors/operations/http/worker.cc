#include "actors/operations/http/worker.h"

namespace troupe::http {

worker::worker()
    : thread_([this](const std::stop_token& stop) {
        while (!stop.stop_requested())
          if (const auto next = take(stop)) (*next)();
      }) {}

void worker::add(std::weak_ptr<job> next) {
  const std::lock_guard lock(mutex_);
  std::erase_if(jobs_, [](const auto& j) { return j.expired(); });
  jobs_.push_back(std::move(next));
  added_.notify_one();
}

std::shared_ptr<worker::job> worker::take(const std::stop_token& stop) {
  std::unique_lock lock(mutex_);
  if (!added_.wait(lock, stop, [this] { return !jobs_.empty(); })) return nullptr;
  auto next = jobs_.front().lock();
  jobs_.pop_front();
  return next;
}

}  // namespace troupe::http
