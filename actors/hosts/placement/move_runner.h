// Carries out planned moves: it surveys each one's group, sends the next order, and repeats that.
//
// Part of the manager actor.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "actors/core/backoff.h"
#include "actors/hosts/placement/host_asker.h"
#include "actors/hosts/placement/move_queue.h"
#include "actors/hosts/placement/move_steps.h"
#include "actors/protocol/messages/alarm.h"

namespace troupe::planning {

class move_runner {
 public:
  move_runner(manager_actor::pointer self, host_asker& hosts) : self_(self), hosts_(hosts) {}

  const move_queue& queue() const { return queue_; }
  void set_waiting(const std::vector<replica_move>& moves);
  void cancel(const std::string& group);
  void cancel_all();
  void on_tick(const tick& t);

 private:
  struct running_move {
    move_steps steps;
    alarm next_look = {};
    core::backoff pause{std::chrono::milliseconds(2), std::chrono::milliseconds(200)};
  };
  // Answers hold it weakly, and so are dropped when the move has ended.
  using move_ptr = std::shared_ptr<running_move>;

  void begin_waiting();
  void look(const move_ptr& m);
  void take_step(const move_ptr& m, const host_survey& found);
  void look_later(running_move& m) { m.next_look.set(self_, now() + m.pause.next()); }
  void finish(const replica_move& m, const absl::Status& result);
  instant now() const { return self_->clock().now(); }

  manager_actor::pointer self_;
  host_asker& hosts_;
  move_queue queue_;
  std::map<std::string, move_ptr> running_;
};

}  // namespace troupe::planning
