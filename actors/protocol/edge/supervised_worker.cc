#include "actors/protocol/edge/supervised_worker.h"

#include <utility>

#include "actors/protocol/messages/lifetime.h"
#include "actors/protocol/messages/messages.h"
#include "caf/actor_system.hpp"
#include "caf/event_based_actor.hpp"
#include "caf/send.hpp"
#include "proto/trace.h"

namespace troupe {

std::shared_ptr<supervised_worker> supervised_worker::start(caf::actor_system& system,
                                                            std::function<caf::actor()> spawn) {
  auto made = std::make_shared<supervised_worker>(std::move(spawn));
  made->spawn_unless_stopped();
  auto supervisor =
      system.spawn([made](caf::event_based_actor* self) { return made->supervise(self); });
  const std::lock_guard lock(made->mutex_);
  made->supervisor_ = std::move(supervisor);
  return made;
}

caf::actor supervised_worker::spawn_unless_stopped() {
  const std::lock_guard lock(mutex_);
  return worker_ = spawn_ ? spawn_() : caf::actor();
}

caf::behavior supervised_worker::supervise(caf::event_based_actor* self) {
  lifetime::manage(self);
  const auto me = shared_from_this();
  self->set_down_handler([self, me](const caf::down_msg& m) { me->on_down(self, m.reason); });
  if (const std::lock_guard lock(mutex_); worker_) self->monitor(worker_);
  return {[self, me](const wake&) {
    if (const auto worker = me->spawn_unless_stopped()) self->monitor(worker);
  }};
}

void supervised_worker::on_down(caf::event_based_actor* self, const caf::error& reason) {
  const std::lock_guard lock(mutex_);
  if (!spawn_ || !reason || reason == caf::exit_reason::user_shutdown) return;
  const trace::subject of(group_);
  TROUPE_EVENT(warn) << "the leader's actor has failed, and starts again: " << to_text(reason);
  const auto now = self->clock().now();
  if (now > std::exchange(failed_at_, now) + 2 * longest_pause) backoff_.reset();
  self->delayed_send(self, backoff_.next(), wake{});
}

// The exit message overtakes whatever waits in the actor's mailbox.
void supervised_worker::stop() {
  std::unique_lock lock(mutex_);
  spawn_ = nullptr;
  const caf::actor actors[] = {std::exchange(worker_, {}), std::exchange(supervisor_, {})};
  lock.unlock();
  for (const auto& actor : actors)
    if (actor)
      caf::anon_send<caf::message_priority::high>(
          actor, caf::exit_msg{actor.address(), caf::exit_reason::kill});
}

}  // namespace troupe
