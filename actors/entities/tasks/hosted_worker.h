// The worker of one type of task at a host, and its attempts. Part of the task_runner actor.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/entities/tasks/attempt_queue.h"
#include "actors/entities/tasks/task_worker.h"
#include "actors/entities/tasks/worker_threads.h"

namespace troupe::entity_detail {

class hosted_worker {
 public:
  // What it needs of the runner, which outlives it.
  struct runner {
    caf::event_based_actor* self;
    worker_threads* threads;
    // Whether this actor has an unanswered task of any type.
    std::function<bool(const caf::actor&)> has_task;
    std::function<void(worker_result)> on_result;
  };

  hosted_worker(runner of, std::shared_ptr<const task_worker> worker)
      : runner_(std::move(of)), worker_(std::move(worker)) {}

  const std::shared_ptr<const task_worker>& worker() const { return worker_; }
  const attempt_queue& queue() const { return queue_; }
  bool is_function() const { return worker_->function != nullptr; }
  // As in worker_news.
  std::string problem() const;
  // Whether the actor has exited, and the program has not replaced it in time.
  bool is_gone() const { return exit_ && exit_->is_final; }
  // Whether the other hosts should know that it takes no tasks.
  bool is_missing() const { return is_gone() || (hang_ && hang_->is_reported); }
  // Not empty if it is gone because of an error, or has hung for minutes.
  std::string failure() const;
  // When it must be looked at next, if ever.
  std::optional<instant> next_look() const;

  void replace(std::shared_ptr<const task_worker> worker);
  void on_order(const attempt_order& m, attempt_queue::admitted which);
  void on_result(worker_result m);
  void on_actor_exit(const caf::down_msg& m);

  // Ends the attempts that have timed out, or whose actor is gone.
  void expire();
  void begin_ready();
  // Returns whether it has given one.
  bool give_turn(attempt_queue::admitted which);
  void return_waiting();
  void abandon_running();
  // Ends the attempts that may have caused a crash, and adds them to `suspects`.
  void take_running(std::vector<attempt_ptr>& suspects);
  // Tells the couriers of these attempts, which were running at a crash.
  static void blame(caf::event_based_actor* self, const std::vector<attempt_ptr>& attempts);

 private:
  struct actor_exit {
    caf::error reason;
    instant at;
    bool is_final = false;
  };

  struct hang {
    instant since;
    bool is_reported = false;
  };

  instant now() const { return runner_.self->clock().now(); }
  size_t slots() const { return is_function() ? worker_->options.threads : 1; }
  size_t free_slots() const;
  void ask_actor(uint64_t number, attempt_queue::run& run);
  void call_function(uint64_t number, const attempt_ptr& a);
  bool has_bounced(const std::string& error) const;
  bool is_stuck() const;
  void watch_for_hang();
  void settle_exit();
  void fail_running(const caf::error& why, instant counted_from);
  std::optional<attempt_queue::run> give_up(std::optional<attempt_queue::run> run);

  const runner runner_;
  std::shared_ptr<const task_worker> worker_;
  attempt_queue queue_;
  std::optional<actor_exit> exit_;
  std::optional<hang> hang_;
  attempt_ptr last_failed_;  // if the actor's last answer was an error
};

}  // namespace troupe::entity_detail
