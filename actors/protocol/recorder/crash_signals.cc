#include "actors/protocol/recorder/crash_signals.h"

#include <poll.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <csignal>
#include <mutex>

#include "actors/protocol/recorder/machine_activity.h"

namespace troupe {
namespace {

std::array<struct sigaction, NSIG> earlier_actions;
std::atomic<const machine_activity*> last_crashed = nullptr;
std::atomic<bool> is_crash_reported = false, has_other_crashed = false;
std::atomic<int> crash_watches = 0;

// A runtime such as a garbage collector uses faults for its own ends, and goes on. Unlike a crash
// reporter, it does not take SIGABRT with the same handler.
bool ends_process(int number) {
  const auto handler = earlier_actions[number].sa_handler;
  return handler == SIG_DFL || handler == SIG_IGN || handler == earlier_actions[SIGABRT].sa_handler;
}

void await_report(machine_activity* of) {
  constexpr int step_ms = 10, timeout_ms = 2000;
  if (of == nullptr && crash_watches == 0) return;
  if (of != nullptr) {
    of->on_failure();
    last_crashed = of;
  } else {
    has_other_crashed = true;
  }
  for (int ms = 0; ms < timeout_ms && !is_crash_reported; ms += step_ms)
    ::poll(nullptr, 0, step_ms);
}

// A fault occurs again when the handler returns, so a core dump shows the place.
void on_crash_signal(int number, siginfo_t* info, void* context) {
  const bool is_fault = info->si_code > 0;
  if (number == SIGBUS && is_fault && recorder::recover_from_bus_error(info->si_addr)) return;
  const auto& earlier = earlier_actions[number];
  const bool ends = ends_process(number);
  if (ends && (is_fault || info->si_pid == ::getpid())) await_report(machine_activity::current());
  if (!ends && (earlier.sa_flags & SA_RESETHAND) == 0)
    return (earlier.sa_flags & SA_SIGINFO) != 0 ? earlier.sa_sigaction(number, info, context)
                                                : earlier.sa_handler(number);
  ::sigaction(number, &earlier, nullptr);
  if (!is_fault) static_cast<void>(::raise(number));
}

}  // namespace

void catch_crashes() {
  static std::once_flag once;
  std::call_once(once, [] {
    for (const int number : {SIGABRT, SIGSEGV, SIGBUS, SIGFPE, SIGILL}) {
      ::sigaction(number, nullptr, &earlier_actions[number]);
      auto action = earlier_actions[number];  // for its mask
      action.sa_sigaction = on_crash_signal;
      action.sa_flags = (action.sa_flags & (SA_NODEFER | SA_RESTART)) | SA_SIGINFO | SA_ONSTACK;
      ::sigaction(number, &action, nullptr);
    }
  });
}

const machine_activity* crashed_machine() { return last_crashed; }

std::shared_ptr<void> watch_for_crashes() {
  ++crash_watches;
  return {&crash_watches, [](void*) { --crash_watches; }};
}

bool has_crashed_outside_machines() { return has_other_crashed; }

std::shared_ptr<void> hold_process() {
  return {nullptr, [](void*) { is_crash_reported = true; }};
}

signal_stack::signal_stack() {
  constexpr size_t size = 64 << 10;
  stack_t stack{};
  if (::sigaltstack(nullptr, &stack) != 0 || (stack.ss_flags & SS_DISABLE) == 0) return;
  memory_ = std::make_unique_for_overwrite<char[]>(size);
  stack = {.ss_sp = memory_.get(), .ss_size = size};
  ::sigaltstack(&stack, nullptr);
}

signal_stack::~signal_stack() {
  const stack_t none{.ss_flags = SS_DISABLE};
  if (memory_) ::sigaltstack(&none, nullptr);
}

}  // namespace troupe
