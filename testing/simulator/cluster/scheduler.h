// One actor system in which a seed decides every step: which actor handles its next message, and
// when time moves. Nothing runs in parallel, and there is no real time.
//
// A virtual_system holds the actors that have messages. A step picks one of them and lets it
// handle one message. When no actor has a message, time jumps to the next timeout; sometimes it
// does so earlier, as if an actor were slow.
#pragma once

#include <functional>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string_view>
#include <vector>

#include "actors/runtime/compat/virtual_system.h"
#include "caf/actor_registry.hpp"
#include "caf/actor_system.hpp"
#include "caf/actor_system_config.hpp"
#include "caf/scheduled_actor.hpp"
#include "testing/simulator/cluster/dice.h"

namespace troupe::sim {

class scheduler {
 public:
  using setup = std::function<void(caf::actor_system_config&)>;

  // `chance` decides everything random, and must outlive this object. `also` may add modules.
  explicit scheduler(dice& chance, const setup& also = nullptr);
  ~scheduler();
  // Lets every actor quit that was told to. Call it before the objects that the actors use are
  // destroyed.
  void drain();

  caf::actor_system& system() { return virtual_->system(); }
  instant now();

  // Stops an actor while time goes on, like a disk that does not answer or a stopped process; its
  // messages wait.
  void pause(caf::actor_id actor) { paused_.insert(actor); }
  void resume(caf::actor_id actor) { paused_.erase(actor); }

  // How long an actor is busy with the next message in its mailbox before it handles it, like a
  // disk that is slow to write.
  using effort = std::function<duration(caf::scheduled_actor&)>;
  void slow_down(caf::actor_id actor, effort next) { slow_[actor] = {std::move(next), {}}; }

  // Chooses the steps that may call spend(), by the actor that is about to run. Each of them costs
  // two switches between threads.
  using step_filter = std::function<bool(caf::scheduled_actor&)>;
  void allow_spending(step_filter allows) { may_spend_ = std::move(allows); }
  // For a handler: returns when so much time has passed, in which only the other actors go on. From
  // drain() on, it returns at once.
  void spend(duration time);
  // The actor whose step runs, or ran last.
  caf::actor_id last_actor() const { return last_actor_; }

  // How often time moves although actors have messages.
  void set_impatience(double p) { impatience_ = p; }
  // Lets one actor handle one message, or moves time to the next timeout, but never beyond `limit`.
  // Returns the actor's id; 0 when time moved.
  caf::actor_id step(instant limit);
  // The name of the actor that ran last.
  std::string_view last_name() const { return last_name_; }

  // A hash over all steps so far: the actors' names and ids, and the time. Callers of note() add
  // facts of their own.
  uint64_t trace_hash() const { return trace_; }
  void note(uint64_t fact);
  uint64_t steps() const { return steps_; }
  size_t running_actors() const { return virtual_->system().registry().running(); }

 private:
  struct config;
  struct long_step;

  struct slow_actor {
    effort next;
    std::optional<instant> done;  // with the next message
  };

  bool all_quick() const { return paused_.empty() && slow_.empty(); }
  // The positions of the jobs whose actors are neither paused nor busy.
  std::vector<size_t> ready();
  bool is_busy(caf::scheduled_actor& actor);
  void move_time(instant limit);
  caf::actor_id run_one();
  void note_step(caf::actor_id actor, std::string_view name);
  void run_first_job();
  void start_long_step();
  long_step* due_long_step();
  void resume_long_step(long_step& step);

  dice& chance_;
  std::unique_ptr<config> config_;
  std::unique_ptr<compat::virtual_system> virtual_;
  std::set<caf::actor_id> paused_;
  std::map<caf::actor_id, slow_actor> slow_;
  step_filter may_spend_;
  std::list<long_step> long_steps_;  // those that have ended are used again
  long_step* running_ = nullptr;
  caf::actor_id last_actor_ = 0;
  std::string_view last_name_;
  double impatience_ = 0;
  uint64_t trace_ = 0;
  uint64_t steps_ = 0;
};

}  // namespace troupe::sim
