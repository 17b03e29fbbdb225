// Lets ordinary threads wait for the exit of some actors, also when their system is gone.
#pragma once

#include <condition_variable>
#include <memory>
#include <mutex>
#include <vector>

#include "actors/protocol/messages/patience.h"
#include "caf/actor.hpp"

namespace troupe {

class exits {
 public:
  explicit exits(const std::vector<caf::actor>& actors = {}) {
    state_->running = actors.size();
    for (const auto& actor : actors)
      actor->attach_functor([state = state_] {
        const std::lock_guard lock(state->mutex);
        if (--state->running == 0) state->done.notify_all();
      });
  }

  // Whether all have exited within the timeout.
  bool await(duration timeout) const {
    std::unique_lock lock(state_->mutex);
    return state_->done.wait_for(lock, bounded(timeout), [&] { return state_->running == 0; });
  }

 private:
  struct state {
    std::mutex mutex;
    std::condition_variable done;
    size_t running = 0;
  };

  std::shared_ptr<state> state_ = std::make_shared<state>();
};

}  // namespace troupe
