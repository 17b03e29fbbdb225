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

void troupe::runtime::start_event_loops(caf::actor_system& /*system*/) {}

#else

#include <array>
#include <atomic>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <typeinfo>

#include "actors/runtime/compat/actor.h"
#include "actors/runtime/event_loop.h"
#include "actors/runtime/message_clock.h"
#include "actors/runtime/strands.h"
#include "actors/runtime/workers.h"
#include "caf/io/middleman.hpp"

namespace troupe::runtime {
namespace {

// Null if the job is no quick actor. The cast compares the names of all base classes, so its offset
// is cached for the first classes. The cache has no destructor, since a static actor system
// outlives the main thread's variables.
const compat::quick_actor* as_quick(const caf::resumable* job) {
  const auto cast = [job] { return dynamic_cast<const compat::quick_actor*>(job); };
  const auto* const address = reinterpret_cast<const char*>(job);
  thread_local std::array<std::pair<const std::type_info*, std::optional<ptrdiff_t>>, 32> known;
  for (auto& [type, offset] : known) {
    if (type == nullptr) {
      type = &typeid(*job);
      if (const auto* quick = cast()) offset = reinterpret_cast<const char*>(quick) - address;
    }
    if (type == &typeid(*job))
      return offset ? reinterpret_cast<const compat::quick_actor*>(address + *offset) : nullptr;
  }
  return cast();
}

using workers = caf::scheduler::coordinator<worker_policy>;

// Quick actors run in the event loops of their strands, and all others on the workers.
class scheduler final : public workers {
 public:
  using workers::workers;

  // What caf::actor_system_config::load calls.
  static caf::actor_system::module* make(caf::actor_system& system,
                                         caf::detail::type_list<> /*arguments*/) {
    return new scheduler(system);
  }

  event_loop* loop_of(size_t strand) const {
    const size_t count = loop_count_;
    return count == 0 ? nullptr : loops_[strand % count].get();
  }
  void start_further_loops() {
    if (loop_count_ == 0) return;
    std::call_once(has_further_loops_, [this] {
      for (const auto strands = strands_of(system()); loop_count_ < strands; ++loop_count_)
        loops_[loop_count_] =
            std::make_shared<event_loop>(system(), "troupe.loop" + std::to_string(loop_count_));
    });
  }

 protected:
  // CAF would count the cores of the machine, also in a container.
  void init(caf::actor_system_config& config) override {
    constexpr size_t min_workers = 4;  // as in CAF
    workers::init(config);
    num_workers_ =
        get_or(config, "scheduler.max-threads", std::max(threads_of(config), min_workers));
  }
  void start() override {
    if (system().has_middleman())
      if (auto* first = dynamic_cast<event_loop::multiplexer*>(&system().middleman().backend())) {
        loops_.front() = std::make_shared<event_loop>(*first);
        loop_count_ = 1;
      }
    workers::start();
    messages_.start(system());
  }
  // Quick actors have exited by now (messages/lifetime.h).
  void stop() override {
    for (const auto& loop : std::span(loops_).first(loop_count_)) loop->stop();
    messages_.stop();
    workers::stop();
  }
  message_clock& clock() noexcept override { return messages_; }

  void enqueue(caf::resumable* job) override {
    const auto* quick = loop_count_ == 0 ? nullptr : as_quick(job);
    if (quick != nullptr) return loop_of(quick->strand)->push(job);
    workers::enqueue(job);
  }

 private:
  std::array<std::shared_ptr<event_loop>, max_strands> loops_;
  std::atomic<size_t> loop_count_ = 0;  // 0: all actors run on the workers
  std::once_flag has_further_loops_;
  message_clock messages_{workers::clock()};
};

}  // namespace

void run_quick_actors_in_loop(caf::actor_system_config& config) { config.load<scheduler>(); }

void start_event_loops(caf::actor_system& system) {
  if (auto* tuned = dynamic_cast<scheduler*>(&system.scheduler())) tuned->start_further_loops();
}

event_loop* event_loop_of(caf::actor_system& system, size_t strand) {
  const auto* tuned = dynamic_cast<const scheduler*>(&system.scheduler());
  return tuned != nullptr ? tuned->loop_of(strand) : nullptr;
}

}  // namespace troupe::runtime

#endif
