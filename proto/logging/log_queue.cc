#include "proto/logging/log_queue.h"

#include <fcntl.h>
#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <csignal>

namespace troupe {
namespace {

// What a slow reader still gets when the process exits.
constexpr int final_bytes = 16 << 10;

// Returns the rest that could not be written.
std::string_view write_all(int fd, std::string_view text) {
  while (!text.empty()) {
    if (const auto n = ::write(fd, text.data(), text.size()); n > 0) {
      text.remove_prefix(static_cast<size_t>(n));
    } else if (n < 0 && (errno == EAGAIN || errno == EINTR)) {
      pollfd writable{fd, POLLOUT, 0};  // the parent may have made the descriptor non-blocking
      ::poll(&writable, 1, -1);
    } else {
      break;
    }
  }
  return text;
}

template <class Iterator>
Iterator next_line(Iterator from, Iterator end) {
  const auto newline = std::find(from, end, '\n');
  return newline == end ? end : newline + 1;
}

std::string drop_notice(uint64_t lines) {
  return "log lines dropped because stderr was too slow or failed: " + std::to_string(lines) + "\n";
}

}  // namespace

log_queue::log_queue(int fd, size_t max_bytes) : fd_(fd), max_bytes_(max_bytes) {
  // The writer inherits the mask: it takes none of the program's signals, and survives SIGPIPE.
  sigset_t all, before;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &before);
  writer_ = std::thread([this] { run(); });
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
}

log_queue::~log_queue() {
  {
    const std::lock_guard lock(mutex_);
    closing_ = true;
  }
  changed_.notify_one();
  writer_.join();
}

void log_queue::add(std::string_view text) {
  const std::lock_guard lock(mutex_);
  text_.insert(text_.end(), text.begin(), text.end());
  drop_excess();
  if (!text_.empty()) idle_ = false;
  changed_.notify_one();
}

void log_queue::drop_excess() {
  for (; text_.size() > max_bytes_; ++dropped_)
    text_.erase(text_.begin(), next_line(text_.begin(), text_.end()));
}

// Up to PIPE_BUF bytes are not interleaved with what other processes write to the same pipe.
std::string log_queue::take_lines() {
  auto end = next_line(text_.begin(), text_.end());
  while (end != text_.end()) {
    const auto further = next_line(end, text_.end());
    if (further - text_.begin() > PIPE_BUF) break;
    end = further;
  }
  std::string lines(text_.begin(), end);
  text_.erase(text_.begin(), end);
  return lines;
}

void log_queue::run() {
  uint64_t reported = 0;
  while (true) {
    std::unique_lock lock(mutex_);
    drop_excess();
    idle_ = text_.empty();
    changed_.wait(lock, [this] { return closing_ || !text_.empty(); });
    if (text_.empty()) return;
    const auto lines = take_lines();
    const uint64_t missing = dropped_ - reported;
    lock.unlock();
    if (missing > 0 && write_all(fd_, drop_notice(missing)).empty()) reported += missing;
    dropped_ += std::ranges::count(write_all(fd_, lines), '\n');
  }
}

// Polls, because a signal handler may use no lock.
bool log_queue::await_idle(std::chrono::milliseconds timeout) const {
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  while (!idle_ && std::chrono::steady_clock::now() < deadline) ::poll(nullptr, 0, 1);
  return idle_;
}

void log_queue::flush_before_exit(std::chrono::milliseconds timeout) {
  if (await_idle(timeout)) return;
  max_bytes_ = std::min<size_t>(max_bytes_, final_bytes);
  // A larger pipe keeps the last lines for a reader that returns when this process is gone.
  if (const int size = ::fcntl(fd_, F_GETPIPE_SZ); size > 0)
    ::fcntl(fd_, F_SETPIPE_SZ, size + 4 * final_bytes);
  await_idle(timeout);
}

}  // namespace troupe
