#include "actors/entities/workflows/function_thread.h"

#include <pthread.h>

#include <utility>

#include "actors/operations/service/periodic.h"
#include "actors/protocol/recorder/crash_signals.h"
#include "proto/check.h"

namespace troupe::entity_detail {

std::unique_ptr<function_thread> function_thread::start(std::function<void()> function) {
  std::unique_ptr<function_thread> made(new function_thread());
  const auto started = service::start_threads([&] {
    made->thread_ = std::jthread(&function_thread::run, made.get(), std::move(function));
  });
  return started.ok() ? std::move(made) : nullptr;
}

function_thread::~function_thread() {
  if (has_ended_) return;
  is_dropped_ = true;
  activity_ = machine_activity::current();
  for_function_.release();
}

void function_thread::resume() {
  TROUPE_CHECK(!has_ended_, "only a function that is parked or has not begun is resumed");
  activity_ = machine_activity::current();
  for_function_.release();
  for_caller_.acquire();
  if (thrown_) std::rethrow_exception(std::exchange(thrown_, nullptr));
}

void function_thread::run(const std::function<void()>& function) {
  ::pthread_setname_np(::pthread_self(), "troupe.workflow");
  const signal_stack for_overflows;
  try {
    if (await_turn()) function();
  } catch (...) {
    thrown_ = std::current_exception();
  }
  working_.reset();
  has_ended_ = true;
  for_caller_.release();
}

bool function_thread::park() {
  if (is_dropped_) return false;
  working_.reset();
  for_caller_.release();
  return await_turn();
}

bool function_thread::await_turn() {
  for_function_.acquire();
  working_.emplace(activity_);
  return !is_dropped_;
}

}  // namespace troupe::entity_detail
