#include "actors/runtime/compat/system.h"

#include <memory>
#include <utility>

#include "actors/runtime/compat/actor.h"
#include "actors/runtime/compat/type_ids.h"
#include "caf/actor_system.hpp"
#include "caf/thread_hook.hpp"

#if TROUPE_CAF_1
#include "caf/detail/actor_system_access.hpp"
#include "caf/detail/daemons.hpp"
#include "caf/event_based_actor.hpp"
#include "caf/io/middleman.hpp"
#include "caf/send.hpp"
#else
#include <mutex>
#include <string>
#include <vector>

#include "caf/group.hpp"
#include "caf/group_module.hpp"
#include "caf/make_config_option.hpp"
#include "caf/scheduler/abstract_coordinator.hpp"
#endif

namespace troupe::compat {
namespace {

class start_hook final : public caf::thread_hook {
 public:
  explicit start_hook(start_function start) : start_(std::move(start)) {}

  void init(caf::actor_system& system) override { start_(system); }
#if TROUPE_CAF_1
  void thread_started(caf::thread_owner /*owner*/) override {}
#else
  void thread_started() override {}
#endif
  void thread_terminates() override {}

 private:
  start_function start_;
};

}  // namespace

void at_start(caf::actor_system_config& config, start_function start) {
  config.add_thread_hook<start_hook>(std::move(start));
}

#if TROUPE_CAF_1

void prepare(caf::actor_system_config& /*config*/) { register_types(); }

bool is_prepared(caf::actor_system& /*system*/) { return types_are_registered(); }

bool has_threads(caf::actor_system& system) {
  return caf::get_or(system.config(), "caf.scheduler.policy", "") != "testing";
}

// A virtual call, so the I/O module need not be linked.
context* loop_for_quick_actors(caf::actor_system& system) {
  const bool wanted =
      system.has_middleman() && get_or(system.config(), quick_actors_setting, false);
  return wanted ? &system.middleman().backend() : nullptr;
}

// The daemons are the first module that is stopped.
bool at_exit(caf::actor_system& system, std::function<void()> stop) {
  const auto idle = [] { return caf::behavior([](caf::tick_atom) {}); };
  const auto on_stop = [stop = std::move(stop)](const caf::actor& daemon) {
    stop();
    caf::anon_send_exit(daemon, caf::exit_reason::user_shutdown);
  };
  return caf::detail::actor_system_access(system).daemons()->launch(idle, on_stop) != nullptr;
}

#else

namespace {

constexpr char module_name[] = "troupe";

// Only a group module is stopped after the program's actors, and before scheduler and middleman.
class exit_hook final : public caf::group_module {
 public:
  explicit exit_hook(caf::actor_system& system) : group_module(system, module_name) {}

  bool set(std::function<void()> call) {
    const std::lock_guard lock(mutex_);
    call_ = std::move(call);
    return !stopped_;
  }

  void stop() override {
    std::unique_lock lock(mutex_);
    stopped_ = true;
    const auto call = std::move(call_);
    lock.unlock();
    if (call) call();
  }
  caf::expected<caf::group> get(const std::string& /*name*/) override {
    return caf::sec::cannot_connect_to_node;
  }
  caf::error load(caf::deserializer& /*source*/, caf::group& /*loaded*/) override {
    return caf::sec::cannot_connect_to_node;
  }

 private:
  std::mutex mutex_;
  std::function<void()> call_;
  bool stopped_ = false;
};

}  // namespace

// The factory of a group module is not told its system, so it learns that at the start.
void prepare(caf::actor_system_config& config) {
  const auto system = std::make_shared<caf::actor_system*>();
  at_start(config, [system](caf::actor_system& started) { *system = &started; });
  config.group_module_factories.emplace_back([system] { return new exit_hook(**system); });
}

bool is_prepared(caf::actor_system& system) {
  return static_cast<bool>(system.groups().get_module(module_name));
}

bool has_threads(caf::actor_system& system) { return system.scheduler().detaches_utility_actors(); }

bool at_exit(caf::actor_system& system, std::function<void()> stop) {
  auto hook = system.groups().get_module(module_name);
  return hook && static_cast<exit_hook&>(*hook).set(std::move(stop));
}

#endif

}  // namespace troupe::compat

#if !TROUPE_CAF_1

// Lets code that clang has compiled add options to a CAF 0.17 that g++ has compiled.
//
// CAF describes each type of option in a static variable of a template. g++ fills most of it at
// compile time, and clang all of it at run time. So if CAF's library initializes the copy that a
// clang program exports, its function pointers stay null. Hidden copies are not exported. The
// linker hides a symbol if any file does, so this also covers the program's own options. These are
// the types of CAF's own options. They stand in this file because every program links it.
namespace caf::detail {

template __attribute__((visibility("hidden"))) auto option_meta_state_instance<bool>()
    -> config_option::meta_state*;
template __attribute__((visibility("hidden"))) auto option_meta_state_instance<size_t>()
    -> config_option::meta_state*;
template __attribute__((visibility("hidden"))) auto option_meta_state_instance<timespan>()
    -> config_option::meta_state*;
template __attribute__((visibility("hidden"))) auto option_meta_state_instance<atom_value>()
    -> config_option::meta_state*;
template __attribute__((visibility("hidden"))) auto option_meta_state_instance<std::string>()
    -> config_option::meta_state*;
template __attribute__((visibility("hidden"))) auto
option_meta_state_instance<std::vector<size_t>>() -> config_option::meta_state*;
template __attribute__((visibility("hidden"))) auto
option_meta_state_instance<std::vector<atom_value>>() -> config_option::meta_state*;
template __attribute__((visibility("hidden"))) auto
option_meta_state_instance<std::vector<std::string>>() -> config_option::meta_state*;

}  // namespace caf::detail

#endif
