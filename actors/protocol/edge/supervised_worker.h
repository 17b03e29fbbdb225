// An actor of the program that is spawned again whenever it exits with an error, until it is
// stopped (raft::spawn_while_leading).
#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <string>

#include "actors/core/backoff.h"
#include "caf/actor.hpp"
#include "caf/fwd.hpp"
#include "proto/trace_subject.h"

namespace troupe {

class supervised_worker : public std::enable_shared_from_this<supervised_worker> {
 public:
  static std::shared_ptr<supervised_worker> start(caf::actor_system& system,
                                                  std::function<caf::actor()> spawn);

  explicit supervised_worker(std::function<caf::actor()> spawn) : spawn_(std::move(spawn)) {}

  // Thread safe. The worker has been sent its kill when this returns, and no other one is spawned.
  void stop();

 private:
  static constexpr std::chrono::seconds longest_pause{5};

  caf::behavior supervise(caf::event_based_actor* self);
  void on_down(caf::event_based_actor* self, const caf::error& reason);
  caf::actor spawn_unless_stopped();

  std::mutex mutex_;
  std::function<caf::actor()> spawn_;  // null: stopped
  caf::actor worker_, supervisor_;
  core::backoff backoff_{std::chrono::milliseconds(100), longest_pause};
  instant failed_at_;
  const std::string group_{trace::subject::current()};
};

}  // namespace troupe
