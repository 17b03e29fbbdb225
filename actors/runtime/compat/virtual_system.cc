#include "actors/runtime/compat/virtual_system.h"

#include <algorithm>
#include <utility>

#include "actors/runtime/compat/version.h"
#include "proto/check.h"

#if TROUPE_CAF_1
#include <map>

#include "caf/action.hpp"
#include "caf/detail/actor_system_access.hpp"
#include "caf/scheduler.hpp"
#else
#include "caf/scheduler/test_coordinator.hpp"
#endif

namespace troupe::compat {

#if TROUPE_CAF_1

// CAF 1.x has such classes too, but its shared library does not export them.
namespace {

struct virtual_clock final : caf::actor_clock {
  time_point now() const noexcept override { return current; }
  caf::disposable schedule(time_point at, caf::action what) override {
    timeouts.emplace(at, what);
    return std::move(what).as_disposable();
  }

  time_point current{duration_type(1)};
  std::multimap<time_point, caf::action> timeouts;
};

struct job_queue final : caf::scheduler {
  void schedule(caf::resumable* job) override { jobs.push_back(job); }
  void delay(caf::resumable* job) override { jobs.push_back(job); }
  void start() override {}
  void stop() override {
    while (!jobs.empty()) run_once();
  }

  void run_once() {
    auto* job = jobs.front();
    jobs.pop_front();
    if (job->resume(this, 1) == caf::resumable::resume_later)
      jobs.push_back(job);
    else
      job->deref_resumable();
  }

  std::deque<caf::resumable*> jobs;
};

void set_up(caf::actor_system& system, caf::actor_system_config& /*config*/, void* /*data*/) {
  caf::detail::actor_system_access access(system);
  access.clock(std::make_unique<virtual_clock>());
  access.scheduler(std::make_unique<job_queue>());
}

}  // namespace

struct virtual_system::parts {
  explicit parts(caf::actor_system_config& config)
      : system(config.set("caf.scheduler.policy", "testing"), set_up, nullptr) {}

  // An action that is destroyed may schedule another.
  void cancel_timeouts() { std::exchange(clock.timeouts, {}); }

  caf::actor_system system;
  job_queue& scheduler = static_cast<job_queue&>(system.scheduler());
  virtual_clock& clock = static_cast<virtual_clock&>(system.clock());
};

std::optional<virtual_system::instant> virtual_system::next_timeout() {
  auto& timeouts = parts_->clock.timeouts;
  while (!timeouts.empty() && timeouts.begin()->second.disposed()) timeouts.erase(timeouts.begin());
  return timeouts.empty() ? std::nullopt : std::optional(timeouts.begin()->first);
}

bool virtual_system::trigger_timeout() {
  const auto next = next_timeout();
  if (!next) return false;
  set_time(std::max(now(), *next));
  auto& timeouts = parts_->clock.timeouts;
  timeouts.extract(timeouts.begin()).mapped().run();
  return true;
}

void virtual_system::advance_time(instant::duration by) {
  set_time(now() + by);
  while (next_timeout().value_or(instant::max()) <= now()) trigger_timeout();
}

void virtual_system::set_time(instant to) { parts_->clock.current = to; }

#else

struct virtual_system::parts {
  explicit parts(caf::actor_system_config& config)
      : system(config.set("scheduler.policy", caf::atom("testing"))) {}

  void cancel_timeouts() { scheduler.clock().cancel_all(); }

  caf::actor_system system;
  caf::scheduler::test_coordinator& scheduler =
      dynamic_cast<caf::scheduler::test_coordinator&>(system.scheduler());
};

std::optional<virtual_system::instant> virtual_system::next_timeout() {
  const auto& timeouts = parts_->scheduler.clock().schedule();
  return timeouts.empty() ? std::nullopt : std::optional(timeouts.begin()->first);
}

bool virtual_system::trigger_timeout() { return parts_->scheduler.trigger_timeout(); }

void virtual_system::advance_time(instant::duration by) {
  parts_->scheduler.clock().advance_time(by);
}

void virtual_system::set_time(instant to) { parts_->scheduler.clock().current_time = to; }

#endif

virtual_system::virtual_system(caf::actor_system_config& config)
    : parts_(std::make_unique<parts>(config)) {
  system().await_actors_before_shutdown(false);
}

virtual_system::~virtual_system() { drain(); }

caf::actor_system& virtual_system::system() { return parts_->system; }

std::deque<caf::resumable*>& virtual_system::jobs() { return parts_->scheduler.jobs; }

void virtual_system::run_once() {
  TROUPE_CHECK(has_job(), "an actor has a message");
  parts_->scheduler.run_once();
}

// A timeout keeps its receiver alive, and an actor that exits may add further ones.
void virtual_system::drain() {
  do {
    run();
    parts_->cancel_timeouts();
  } while (has_job());
}

}  // namespace troupe::compat
