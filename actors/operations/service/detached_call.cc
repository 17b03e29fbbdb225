#include "actors/operations/service/detached_call.h"

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdio>
#include <cstdlib>
#include <iostream>
#include <thread>

namespace troupe::service {
namespace {

// It has no destructor, so a call may end at any time.
std::atomic<size_t> running_calls = 0;

}  // namespace

detached_call::detached_call() { ++running_calls; }
detached_call::~detached_call() { --running_calls; }

bool detached_call::have_all_ended(std::chrono::milliseconds timeout) {
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  while (running_calls != 0 && std::chrono::steady_clock::now() < deadline)
    std::this_thread::sleep_for(std::chrono::milliseconds(5));
  return running_calls == 0;
}

// Handlers and the destructors of static objects run in the reverse order of their registration.
void detached_call::guard_exit() {
  const auto skip_destructors = [](int code, void* /*argument*/) {
    if (running_calls != 0) exit_now(code);
  };
  if (running_calls != 0) ::on_exit(skip_destructors, nullptr);
}

// Only the output is flushed, since another thread may hold the lock of stdin.
void exit_now(int code) {
  std::cout.flush();
  static_cast<void>(std::fflush(stdout));
  std::quick_exit(code);
}

}  // namespace troupe::service
