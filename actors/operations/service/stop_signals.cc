#include "actors/operations/service/stop_signals.h"

#include <linux/futex.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <climits>
#include <csignal>
#include <ctime>
#include <mutex>
#include <utility>

namespace troupe::service {
namespace {

constexpr std::array handled_signals{SIGTERM, SIGINT, SIGHUP};

// A signal handler may use only atomics and system calls. `events` is a futex.
std::atomic<uint32_t> events = 0, hangups = 0;
std::atomic<bool> has_stop_signal = false;

std::mutex handlers_mutex;
size_t handler_users = 0;
std::array<struct sigaction, handled_signals.size()> earlier_handlers;

void wake_all() {
  ++events;
  ::syscall(SYS_futex, &events, FUTEX_WAKE_PRIVATE, INT_MAX, nullptr, nullptr, 0);
}

void on_signal(int number) {
  const int interrupted_errno = errno;
  if (number == SIGHUP)
    ++hangups;
  else
    has_stop_signal = true;
  wake_all();
  errno = interrupted_errno;
}

}  // namespace

stop_signals::stop_signals() : hangups_seen_(hangups) {
  const std::lock_guard lock(handlers_mutex);
  if (handler_users++ > 0) return;
  struct sigaction action {};
  action.sa_handler = on_signal;
  action.sa_flags = SA_RESTART;
  for (size_t i = 0; i < handled_signals.size(); ++i)
    ::sigaction(handled_signals[i], &action, &earlier_handlers[i]);
}

stop_signals::~stop_signals() {
  const std::lock_guard lock(handlers_mutex);
  if (--handler_users > 0) return;
  for (size_t i = 0; i < handled_signals.size(); ++i)
    ::sigaction(handled_signals[i], &earlier_handlers[i], nullptr);
  has_stop_signal = false;
}

bool stop_signals::is_stopping() { return has_stop_signal; }

std::function<void()> stop_signals::trigger() const {
  return [is_triggered = is_triggered_] {
    *is_triggered = true;
    wake_all();
  };
}

void stop_signals::await(const std::function<void()>& on_hangup) {
  sigset_t handled, earlier_mask;
  sigemptyset(&handled);
  for (const int number : handled_signals) sigaddset(&handled, number);
  ::pthread_sigmask(SIG_UNBLOCK, &handled, &earlier_mask);
  // With a timeout, a signal ends the system call in spite of SA_RESTART. ThreadSanitizer runs the
  // handler only after that.
  constexpr timespec timeout{.tv_sec = 10};
  for (uint32_t seen = events; !has_stop_signal && !*is_triggered_; seen = events) {
    if (const uint32_t count = hangups; std::exchange(hangups_seen_, count) != count) on_hangup();
    ::syscall(SYS_futex, &events, FUTEX_WAIT_PRIVATE, seen, &timeout, nullptr, 0);
  }
  ::pthread_sigmask(SIG_SETMASK, &earlier_mask, nullptr);
}

}  // namespace troupe::service
