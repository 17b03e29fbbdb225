#include "actors/protocol/messages/lifetime.h"

#include <atomic>
#include <condition_variable>
#include <exception>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>

#include "actors/protocol/messages/errors.h"
#include "actors/runtime/compat/system.h"
#include "caf/actor_system.hpp"
#include "caf/scheduled_actor.hpp"
#include "caf/sec.hpp"
#include "caf/send.hpp"
#include "proto/trace.h"

namespace troupe::lifetime {
namespace {

constexpr std::chrono::seconds exit_timeout(30);

// Shared with the actors, since one that misses the timeout exits later.
struct population {
  void stop() {
    is_ending = true;
    std::unique_lock lock(mutex);
    const auto all = roots;
    lock.unlock();
    for (const auto& root : all) caf::anon_send_exit(root, caf::exit_reason::user_shutdown);
    lock.lock();
    if (!empty.wait_for(lock, exit_timeout, [&] { return running == 0; }))
      TROUPE_EVENT(error) << running << " actors have not exited; does a machine or a disk hang?";
  }

  void enter() {
    const std::lock_guard lock(mutex);
    ++running;
  }
  void leave() {
    const std::lock_guard lock(mutex);
    if (--running == 0) empty.notify_all();
  }

  std::mutex mutex;
  std::condition_variable empty;
  std::atomic<bool> is_ending = false;
  size_t running = 0;
  std::set<caf::actor_addr> roots;
};

// Null if the system counts Troupe's actors like any others.
std::shared_ptr<population> population_of(caf::actor_system& system) {
  if (!compat::has_threads(system)) return nullptr;
  // Never destroyed: a system may be a static variable.
  static auto& mutex = *new std::mutex;
  static auto& by_system = *new std::map<caf::actor_system*, std::shared_ptr<population>>;
  const std::lock_guard lock(mutex);
  if (const auto it = by_system.find(&system); it != by_system.end()) return it->second;
  const auto actors = std::make_shared<population>();
  const auto stop = [actors, key = &system] {
    actors->stop();
    const std::lock_guard again(mutex);
    by_system.erase(key);
  };
  return compat::at_exit(system, stop) ? by_system[&system] = actors : nullptr;
}

std::string text_of_exception(const std::exception_ptr& thrown) try {
  std::rethrow_exception(thrown);
} catch (const std::exception& e) {
  return e.what();
} catch (...) {
  return "an exception that is no std::exception";
}

}  // namespace

bool is_exception(const caf::error& reason) {
  return reason == caf::sec::runtime_error && !is_raft_error(reason);
}

void escalate(const caf::actor& part, caf::actor_addr owner) {
  part->attach_functor([owner = std::move(owner)](const caf::error& reason) {
    const auto to = caf::actor_cast<caf::actor>(owner);
    if (to && is_exception(reason)) caf::anon_send(to, caf::exit_msg{nullptr, reason});
  });
}

void manage(caf::scheduled_actor* self) {
  self->set_exception_handler([self](std::exception_ptr& thrown) {
    const auto text = std::string(self->name()) + " threw: " + text_of_exception(thrown);
    TROUPE_EVENT(error) << text;
    return caf::make_error(caf::sec::runtime_error, text);
  });
  const auto actors = population_of(self->home_system());
  if (!actors) return;
  actors->enter();
  self->attach_functor([actors] { actors->leave(); });
  self->unregister_from_system();
}

std::shared_ptr<void> hold(caf::actor_system& system) {
  const auto actors = population_of(system);
  if (!actors) return nullptr;
  actors->enter();
  return {actors.get(), [actors](void*) { actors->leave(); }};
}

bool is_ending(caf::actor_system& system) {
  const auto actors = population_of(system);
  return actors && actors->is_ending;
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
