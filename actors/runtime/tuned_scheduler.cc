#include "actors/runtime/tuned_scheduler.h"

#include <algorithm>
#include <utility>

#include "actors/runtime/compat/system.h"
#include "caf/actor_system.hpp"
#include "caf/actor_system_config.hpp"

namespace troupe::runtime {
namespace {

bool has_chosen_scheduler(const caf::actor_system_config& config) {
  return get_if(&config.content, compat::setting("scheduler.policy")) != nullptr ||
         get_or(config, compat::setting("scheduler.enable-profiling"), false);
}

}  // namespace

// The options are parsed after the config is made, so this decides when the system starts. A second
// system from the same config finds the module there already.
void run_quick_actors_in_loop_by_default(caf::actor_system_config& config) {
  compat::at_start(config, [is_first_system = true](caf::actor_system& system) mutable {
    // The system's constructor was given a mutable config.
    auto& parsed = const_cast<caf::actor_system_config&>(system.config());
    if (!std::exchange(is_first_system, false) || has_chosen_scheduler(parsed)) return;
    run_quick_actors_in_loop(parsed);
#if !TROUPE_CAF_1
    // Of two modules of one kind the last counts, so a scheduler that the program loads itself must
    // stay behind this one.
    auto& modules = parsed.module_factories;
    std::rotate(modules.begin(), modules.end() - 1, modules.end());
#endif
  });
}

void set_low_latency(caf::actor_system_config& config) {
  const auto choose = [&](const char* name, size_t value) {
    put(config.content, compat::setting(name), value);
  };
  // Without a bound, an actor that always has mail starves the others and their timers.
  choose("scheduler.max-throughput", 100);
  // A message from a foreign thread wakes an idle worker in 10 instead of 60 µs.
  choose("work-stealing.moderate-poll-attempts", 0);
  // A read takes what there is. By default CAF reads again, only to hear that there is no more.
  choose("middleman.max-consecutive-reads", 1);
}

}  // namespace troupe::runtime

#if TROUPE_CAF_1

void troupe::runtime::run_quick_actors_in_loop(caf::actor_system_config& config) {
  put(config.content, compat::quick_actors_setting, true);
}

#else

#include <array>
#include <memory>
#include <mutex>
#include <typeinfo>
#include <vector>

#include "actors/runtime/actor_thread.h"
#include "actors/runtime/compat/actor.h"
#include "actors/runtime/loop_broker.h"
#include "actors/runtime/message_clock.h"
#include "actors/runtime/prefetch.h"
#include "actors/runtime/wakeups.h"
#include "actors/runtime/workers.h"
#include "caf/io/middleman.hpp"
#include "caf/io/network/default_multiplexer.hpp"

namespace troupe::runtime {
namespace {

// The quick actors that have mail. A post from another thread costs two system calls, so all that
// are ready share one.
class loop_queue final : public sleeper {
 public:
  explicit loop_queue(caf::io::network::default_multiplexer& loop) : loop_(loop) {}

  void push(caf::resumable* job) {
    std::unique_lock lock(mutex_);
    ready_.emplace_back(job, /*add_ref=*/false);
    if (posted_) return;
    lock.unlock();
    request_wakeup();
  }

  void wake() override {
    std::unique_lock lock(mutex_);
    if (ready_.empty() || std::exchange(posted_, true)) return;
    lock.unlock();
    loop_.post([this] { run(); });
  }

 private:
  // Then the sockets have their turn.
  static constexpr int max_hops = 8;

  void run() {
    const wakeups::deferral deferral(deferred_);
    drop_unused_logger();
    is_shared_by_actors = true;
    for (int hop = 0; hop < max_hops; ++hop) {
      std::unique_lock lock(mutex_);
      running_.swap(ready_);
      posted_ = !running_.empty();
      if (!posted_) return;
      lock.unlock();
      for (auto& job : running_) {
        prefetch(static_cast<const caf::scheduled_actor*>(job.get()));
        loop_.resume(std::move(job));
      }
      running_.clear();
    }
    loop_.post([this] { run(); });
  }

  caf::io::network::default_multiplexer& loop_;
  wakeups deferred_;
  std::mutex mutex_;
  std::vector<caf::intrusive_ptr<caf::resumable>> ready_, running_;
  bool posted_ = false;
};

// Cached for the first classes, because the cast compares the names of all base classes. The cache
// has no destructor, since a static actor system outlives the main thread's variables.
bool runs_in_loop(caf::resumable* job) {
  const auto cast = [job] { return dynamic_cast<compat::quick_actor*>(job) != nullptr; };
  thread_local std::array<std::pair<const std::type_info*, bool>, 32> known;
  for (auto& entry : known) {
    if (entry.first == nullptr) entry = {&typeid(*job), cast()};
    if (entry.first == &typeid(*job)) return entry.second;
  }
  return cast();
}

using workers = caf::scheduler::coordinator<worker_policy>;

// Quick actors run in the event loop, and all others on the workers.
class scheduler final : public workers {
 public:
  using workers::workers;

  // What caf::actor_system_config::load calls.
  static caf::actor_system::module* make(caf::actor_system& system,
                                         caf::detail::type_list<> /*arguments*/) {
    return new scheduler(system);
  }

  bool has_loop() const { return quick_ != nullptr; }

 protected:
  // Quick actors have exited before the event loop stops (messages/lifetime.h).
  void start() override {
    if (system().has_middleman()) {
      auto* backend = &system().middleman().backend();
      if (auto* loop = dynamic_cast<caf::io::network::default_multiplexer*>(backend))
        quick_ = std::make_shared<loop_queue>(*loop);
    }
    workers::start();
    messages_.start(system());
  }
  void stop() override {
    messages_.stop();
    workers::stop();
  }
  message_clock& clock() noexcept override { return messages_; }

  void enqueue(caf::resumable* job) override {
    if (quick_ && runs_in_loop(job)) return quick_->push(job);
    workers::enqueue(job);
  }

 private:
  std::shared_ptr<loop_queue> quick_;  // null: all actors run here
  message_clock messages_{workers::clock()};
};

}  // namespace

void run_quick_actors_in_loop(caf::actor_system_config& config) { config.load<scheduler>(); }

bool runs_quick_actors_in_loop(caf::actor_system& system) {
  const auto* tuned = dynamic_cast<const scheduler*>(&system.scheduler());
  return tuned != nullptr && tuned->has_loop();
}

}  // namespace troupe::runtime

#endif
