#include "actors/protocol/recorder/activity_monitor.h"

#include <condition_variable>
#include <map>
#include <mutex>
#include <set>
#include <system_error>
#include <utility>

#include "absl/strings/str_cat.h"
#include "actors/protocol/messages/lifetime.h"
#include "actors/runtime/compat/thread.h"
#include "proto/trace.h"
#include "proto/trace_subject.h"

namespace troupe {
namespace {

struct activity_monitor {
  // Never destroyed, since machines may still run while the process exits.
  static activity_monitor& instance() {
    static auto* const only = new activity_monitor();
    return *only;
  }

  // The thread of that system, which ends with its last machine.
  void run(const caf::actor_system* system) {
    std::unique_lock lock(mutex);
    auto& own = watches[system];
    std::set<const machine_activity*> busy;
    while (!ended.wait_for(lock, activity_watch::interval, [&] { return own.empty(); })) {
      for (const auto* current : threads) busy.insert(*current);
      std::erase_if(busy, [&](const auto* a) { return !own.contains(a) || !own.at(a)->sample(); });
      if (const auto crashed = own.extract(crashed_machine())) {
        const auto hold = hold_process();
        const auto request = crashed.mapped()->on_crash(hold);
        for (const auto& [activity, watch] : own) watch->on_crash_nearby(request, hold);
      }
    }
    watches.erase(system);
  }

  std::mutex mutex;
  std::condition_variable ended;
  std::set<const machine_activity::slot*> threads;
  std::map<const caf::actor_system*, std::map<const machine_activity*, activity_watch*>> watches;
};

}  // namespace

monitored_thread::monitored_thread(const machine_activity::slot& current) : current_(current) {
  auto& monitor = activity_monitor::instance();
  const std::lock_guard lock(monitor.mutex);
  monitor.threads.insert(&current_);
}

monitored_thread::~monitored_thread() {
  auto& monitor = activity_monitor::instance();
  const std::lock_guard lock(monitor.mutex);
  monitor.threads.erase(&current_);
}

void activity_watch::start(caf::actor_system& system) try {
  auto& monitor = activity_monitor::instance();
  const std::lock_guard lock(monitor.mutex);
  if (!monitor.watches.contains(&system))
    compat::launch_thread(
        system, "troupe.monitor",
        [&monitor, &system, held = lifetime::hold(system)] { monitor.run(&system); })
        .detach();
  system_ = &system;
  monitor.watches[system_][&activity_] = this;
} catch (const std::system_error& e) {
  TROUPE_EVENT(warn) << "no thread looks for handlers that hang: " << e.what();
}

activity_watch::~activity_watch() {
  auto& monitor = activity_monitor::instance();
  const std::lock_guard lock(monitor.mutex);
  if (monitor.watches.contains(system_)) monitor.watches[system_].erase(&activity_);
  monitor.ended.notify_all();
}

// The first report comes well before a client repeats its request at another node.
bool activity_watch::sample() {
  using state = core::suspect::state;
  constexpr duration first_report = 5 * interval;
  if (!options_.blocks && activity_.applies()) ++apply_samples_;
  if (const auto step = activity_.step(); std::exchange(step_, step) != step) {
    running_for_ = {};
    if (reported_) report(state::returned);
    reported_.reset();
    return false;
  }
  running_for_ += interval;
  if (running_for_ % core::suspect_table::report_interval != first_report)
    return reported_.has_value();
  const auto beyond = running_for_ - options_.hang_timeout;
  const auto hang = beyond < duration() ? "" : "the state machine hangs in " + activity_.text();
  const trace::subject of(options_.group);
  if (!hang.empty() && beyond < core::suspect_table::report_interval) TROUPE_EVENT(error) << hang;
  if (!options_.blocks) report(hang.empty() ? state::slow : state::harmful, hang);
  return reported_.has_value();
}

core::suspect activity_watch::on_crash(std::shared_ptr<void> hold) {
  const trace::subject of(options_.group);
  TROUPE_EVENT(error) << "the state machine has crashed in " << activity_.text();
  auto request = activity_.running_request();
  request.at = options_.node;
  request.is = core::suspect::state::harmful;
  request.has_crashed = true;
  if (request.fingerprint != 0) options_.tell({request, "", std::move(hold)});
  return request;
}

void activity_watch::on_crash_nearby(const core::suspect& request,
                                     std::shared_ptr<void> hold) const {
  if (request.fingerprint != 0 && request.at == options_.node &&
      activity_.has_handler(request.type))
    options_.tell({request, "", std::move(hold)});
}

// Every member must apply an entry, so only a request is of use to the others.
void activity_watch::report(core::suspect::state is, std::string hang) {
  auto request = reported_.value_or(activity_.running_request());
  if (request.fingerprint == 0) return;
  request.at = options_.node;
  request.is = is;
  reported_ = request;
  options_.tell({request, std::move(hang)});
}

}  // namespace troupe
