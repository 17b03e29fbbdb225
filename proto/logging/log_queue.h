// Lines on their way to a file descriptor whose reader may stall. A thread of the queue writes
// them, so nobody else waits for that reader.
//
// When the queue is full, the oldest lines are dropped: the newest say why a process exits. A line
// in their place says how many are missing. Thread safe.
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <deque>
#include <mutex>
#include <string>
#include <string_view>
#include <thread>

namespace troupe {

class log_queue {
 public:
  log_queue(int fd, size_t max_bytes);
  // Waits until all lines are written or have failed.
  ~log_queue();

  // A line may come in several parts.
  void add(std::string_view text);
  // Lines that did not fit into the queue, or whose write failed.
  uint64_t dropped() const { return dropped_; }

  // Waits `timeout` for all lines to be written, and then as long again for only the newest ones.
  // Safe in a signal handler.
  void flush_before_exit(std::chrono::milliseconds timeout);

 private:
  void run();
  void drop_excess();
  std::string take_lines();
  bool await_idle(std::chrono::milliseconds timeout) const;

  const int fd_;
  std::atomic<size_t> max_bytes_;
  std::atomic<uint64_t> dropped_ = 0;
  std::atomic<bool> idle_ = true;  // nothing is queued or being written
  std::mutex mutex_;               // for the rest; never held during a write
  std::condition_variable changed_;
  std::deque<char> text_;
  bool closing_ = false;
  std::thread writer_;
};

}  // namespace troupe
