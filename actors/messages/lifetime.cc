#include "actors/messages/lifetime.h"

#include <condition_variable>
#include <memory>
#include <mutex>
#include <set>

#include "caf/actor_system.hpp"
#include "caf/actor_system_config.hpp"
#include "caf/group.hpp"
#include "caf/group_module.hpp"
#include "caf/local_actor.hpp"
#include "caf/scheduler/abstract_coordinator.hpp"
#include "caf/send.hpp"
#include "caf/thread_hook.hpp"
#include "proto/trace.h"

namespace troupe::lifetime {
namespace {

constexpr char module_name[] = "troupe";
constexpr std::chrono::seconds exit_timeout(30);

// Shared with the actors, since one that misses the timeout exits after the module.
struct population {
  std::mutex mutex;
  std::condition_variable empty;
  size_t running = 0;
  std::set<caf::actor_addr> roots;
};

// Only a group module is stopped after the program's actors, and before scheduler and middleman.
class exit_hook final : public caf::group_module {
 public:
  explicit exit_hook(caf::actor_system& system) : group_module(system, module_name) {}

  void stop() override {
    std::unique_lock lock(actors->mutex);
    const auto roots = actors->roots;
    lock.unlock();
    for (const auto& root : roots) caf::anon_send_exit(root, caf::exit_reason::user_shutdown);
    lock.lock();
    if (!actors->empty.wait_for(lock, exit_timeout, [&] { return actors->running == 0; }))
      TROUPE_EVENT(error) << actors->running << " actors have not exited; does a machine hang?";
  }
  caf::expected<caf::group> get(const std::string&) override {
    return caf::sec::cannot_connect_to_node;
  }
  caf::error load(caf::deserializer&, caf::group&) override {
    return caf::sec::cannot_connect_to_node;
  }

  const std::shared_ptr<population> actors = std::make_shared<population>();
};

// The factory of a group module is not told its system. A thread hook is, and earlier.
class system_finder final : public caf::thread_hook {
 public:
  explicit system_finder(std::shared_ptr<caf::actor_system*> found) : found_(std::move(found)) {}

  void init(caf::actor_system& system) override { *found_ = &system; }
  void thread_started() override {}
  void thread_terminates() override {}

 private:
  std::shared_ptr<caf::actor_system*> found_;
};

std::shared_ptr<population> population_of(caf::actor_system& system) {
  if (!has_threads(system)) return nullptr;
  auto hook = system.groups().get_module(module_name);
  return hook ? static_cast<exit_hook&>(*hook).actors : nullptr;
}

}  // namespace

void prepare(caf::actor_system_config& config) {
  const auto system = std::make_shared<caf::actor_system*>();
  config.add_thread_hook<system_finder>(system);
  config.group_module_factories.emplace_back([system] { return new exit_hook(**system); });
}

bool has_threads(caf::actor_system& system) { return system.scheduler().detaches_utility_actors(); }

void manage(caf::local_actor* self) {
  const auto actors = population_of(self->home_system());
  if (!actors) return;
  {
    const std::lock_guard lock(actors->mutex);
    ++actors->running;
  }
  self->attach_functor([actors] {
    const std::lock_guard lock(actors->mutex);
    if (--actors->running == 0) actors->empty.notify_all();
  });
  self->unregister_from_system();
}

void stop_at_exit(const caf::actor& actor) {
  const auto actors = population_of(actor.home_system());
  if (!actors) return;
  {
    const std::lock_guard lock(actors->mutex);
    actors->roots.insert(actor.address());
  }
  actor->attach_functor([actors, address = actor.address()] {
    const std::lock_guard lock(actors->mutex);
    actors->roots.erase(address);
  });
}

}  // namespace troupe::lifetime
