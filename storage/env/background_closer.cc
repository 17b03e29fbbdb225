#include "storage/env/background_closer.h"

#include <system_error>
#include <utility>

namespace troupe::storage {

void background_closer::close(std::unique_ptr<file> removed, uint64_t bytes, uint64_t free_space) {
  const std::lock_guard lock(mutex_);
  if (waiting_.size() >= max_files || waiting_bytes_ + bytes > free_space / free_space_divisor)
    return;
  try {
    if (waiting_.empty()) thread_ = std::jthread([this] { close_all(); });
  } catch (const std::system_error&) {
    return;
  }
  waiting_.push_back({std::move(removed), bytes});
  waiting_bytes_ += bytes;
}

void background_closer::close_all() {
  std::unique_lock lock(mutex_);
  while (!waiting_.empty()) {
    auto removed = std::move(waiting_.front().removed);
    lock.unlock();
    removed = nullptr;
    lock.lock();
    waiting_bytes_ -= waiting_.front().bytes;
    waiting_.pop_front();
  }
}

}  // namespace troupe::storage
