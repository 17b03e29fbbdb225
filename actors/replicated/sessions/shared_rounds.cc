#include "actors/replicated/sessions/shared_rounds.h"

#include <mutex>

#include "actors/protocol/messages/interfaces.h"
#include "actors/replicated/sessions/round_pacer.h"

namespace troupe {

struct shared_rounds::state {
  explicit state(size_t count) : pacer(count) {}

  std::vector<caf::actor_addr> fronts;
  std::mutex mutex;
  round_pacer pacer;
};

std::vector<shared_rounds> shared_rounds::among(const std::vector<caf::actor>& fronts) {
  const auto shared = std::make_shared<state>(fronts.size());
  std::vector<shared_rounds> all(fronts.size());
  for (size_t i = 0; i < fronts.size(); ++i) {
    shared->fronts.push_back(fronts[i].address());
    all[i].state_ = shared;
    all[i].front_ = i;
  }
  return all;
}

bool shared_rounds::is_busy() const {
  const std::lock_guard lock(state_->mutex);
  return state_->pacer.is_busy();
}

bool shared_rounds::may_send(instant now) const {
  const std::lock_guard lock(state_->mutex);
  return state_->pacer.may_send(front_, now);
}

void shared_rounds::leave() const {
  const std::lock_guard lock(state_->mutex);
  state_->pacer.leave(front_);
}

void shared_rounds::on_answered(size_t calls, instant now) const {
  const std::lock_guard lock(state_->mutex);
  state_->pacer.on_answered(front_, calls, now);
}

bool shared_rounds::on_request(instant now) const {
  const std::lock_guard lock(state_->mutex);
  return state_->pacer.on_request(front_, now);
}

std::optional<instant> shared_rounds::advance(caf::event_based_actor* self, instant now) const {
  std::unique_lock lock(state_->mutex);
  const auto ready = state_->pacer.advance(now);
  const auto deadline = state_->pacer.take_deadline();
  lock.unlock();
  for (const auto front : ready)
    if (const auto to = caf::actor_cast<caf::actor>(state_->fronts[front])) self->send(to, wake{});
  return deadline;
}

}  // namespace troupe
