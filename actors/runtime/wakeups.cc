#include "actors/runtime/wakeups.h"

#include <algorithm>
#include <utility>

namespace troupe::runtime {
namespace {

thread_local wakeups* deferred = nullptr;

}  // namespace

void sleeper::request_wakeup() {
  if (deferred != nullptr)
    deferred->add(*this);
  else
    wake();
}

wakeups::deferral::deferral(wakeups& to) : outer_(std::exchange(deferred, &to)) {}

wakeups::deferral::~deferral() { std::exchange(deferred, outer_)->flush(); }

void wakeups::add(sleeper& whom) {
  const std::lock_guard lock(mutex_);
  if (std::ranges::none_of(owed_, [&](const auto& owed) { return owed.get() == &whom; }))
    owed_.push_back(whom.shared_from_this());
}

void wakeups::flush() {
  std::unique_lock lock(mutex_);
  const auto all = std::exchange(owed_, {});
  lock.unlock();
  for (const auto& whom : all) whom->wake();
}

}  // namespace troupe::runtime
