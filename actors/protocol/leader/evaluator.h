// Lets the state machine evaluate the proposals in the evaluation_queue, one evaluation at a time.
//
// In a log of outcomes (command_format::logs_outcomes) every proposal is evaluated, and only an
// evaluation fires timers and makes decisions. This part alone knows that difference.
//
// Part of the leader actor.
#pragma once

#include <functional>
#include <string_view>

#include "actors/protocol/leader/evaluation_queue.h"
#include "actors/protocol/leader/format_guard.h"
#include "actors/protocol/leader/founder_wait.h"
#include "actors/protocol/leader/leader_clock.h"
#include "actors/protocol/leader/machine_orders.h"
#include "actors/protocol/state/wrapper_hooks.h"

namespace troupe {

class evaluator : leader_part {
 public:
  struct events {
    std::function<bool()> may_write;  // an entry of the leader's own
    std::function<bool()> may_begin;  // the leader could seal the replacements at once
    std::function<void(frames)> gather_own;
    std::function<void()> seal;  // all replacements are gathered
    std::function<void()> ended;
  };

  evaluator(leader_part part, evaluation_queue& queue, format_guard& formats, leader_clock& clock,
            const machine_orders& machines, const founder_wait& founders, events on)
      : leader_part(std::move(part)),
        queue_(queue),
        formats_(formats),
        clock_(clock),
        machines_(machines),
        founders_(founders),
        on_(std::move(on)) {}

  bool must_hold(const propose& m) const;
  // Whether timers are due that only an evaluation fires.
  bool has_due_work() const { return formats_.logs_outcomes() && clock_.is_due(); }
  // Queues an evaluation for such timers. A read that is held afterwards will see their effects.
  void run_due_work();
  // Begins the next evaluation, if one is needed and possible.
  void advance();
  // The format_guard or the founder_wait has news.
  void on_readiness_changed();

 private:
  bool is_ready() const { return !founders_.is_on() && formats_.is_ready(); }
  void want_evaluation();
  void gather(const evaluated_commands& result);
  void gather_own(std::string_view command);
  void end_evaluation();

  evaluation_queue& queue_;
  format_guard& formats_;
  leader_clock& clock_;
  const machine_orders& machines_;
  const founder_wait& founders_;
  const events on_;
};

}  // namespace troupe
