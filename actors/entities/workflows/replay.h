// One pass through a workflow's function, from its top. A step that the journal has gives its
// answer again. At the first that has none, the function is parked if it has a thread of its own,
// and otherwise left by an exception.
//
// The function must reach the journal's steps in their order. So a new step begins only after all
// earlier ones were found unchanged.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include <absl/functional/function_ref.h>

#include "step_request.h"
#include "workflow_messages.h"

namespace troupe::entity_detail {

class run_steps;

// How a retry can resume a run that has failed.
struct resumption {
  uint64_t forgotten_steps = 0;  // the last ones, which have only handled the error
  bool is_impossible = false;
};

class replay {
 public:
  // These are no std::exception. A function that catches one anyway gets it again at each step.
  struct suspension {};
  struct limit_reached {
    std::string text;
  };

  // A journal of release 0.7.0 may have the steps of a `catch (const std::exception&)` that has
  // caught its cancellation.
  enum class rules : uint8_t { current, of_0_7 };

  // `run` must outlive it. `park` returns in a later handler, or false if the function is to be
  // left instead.
  replay(run_steps& run, rules by, std::function<bool()> park);

  // -- for the function; a step is known by its position in the journal --

  const std::string& key() const;
  uint64_t version() const;
  const journal_step& at(size_t step) const;
  bool is_next(std::string_view name) const;

  size_t begin(step_request request);
  // These two begin a step that has its answer at once.
  size_t record_time(std::string name);
  size_t record_random(std::string name);
  void detach(size_t step);
  void give_up(size_t step);
  void report(const codec::description& type, std::string progress);
  // Returns the position among `steps` of the one that has ended first.
  size_t await_first(std::span<const size_t> steps);
  void await_all(std::span<const size_t> steps);
  bool await_failure(size_t step);
  // Waits for the step, and throws its error. Nothing if it has timed out.
  std::optional<std::string> await(size_t step, const codec::description& type);
  // The journal gets its name, so that no release drops it unnoticed.
  void add_undo(step_request request);
  // Ends the steps that are under way, and runs the undo steps, the last one first. Then it throws
  // the error of the first that an operator has given up.
  void undo();
  // The function has returned. Waits for its steps, and throws an error that it has not seen.
  void finish();
  [[noreturn]] void restart(std::string input);
  // The function does not fit the journal.
  [[noreturn]] void stop(std::string why);
  // The function has ended with this exception.
  resumption resumption_after(const step_failed& error) const;

  // -- while it is parked --

  bool may_go_on() const { return (*awaited_)(); }

  // -- after it --

  bool is_suspended() const { return is_suspended_; }
  std::optional<std::string>& next_input() { return next_input_; }
  bool has_thrown_cancellation() const { return has_thrown_cancellation_; }
  // Empty if the function has reached all steps of the journal, and each was as before.
  std::string difference() const;

 private:
  using condition = absl::FunctionRef<bool()>;
  // What the function has shown of its interest in the end of a step. Each value outweighs the
  // earlier ones.
  enum class interest : uint8_t { none, lost, won, given_up, seen };

  bool is_at_end() const;
  void check_is_running();
  [[noreturn]] void suspend();
  void park(condition until);
  void wait_until(condition holds);
  void pause(timer_delay delay);

  bool has_cancellation_before(uint64_t event) const;
  [[noreturn]] void throw_cancellation();

  std::string limit_for(const step_request& request) const;
  void await_room_for(const step_request& request);
  void start(size_t step, const step_request& request);
  void add_step(const step_request& request, uint64_t hash);
  void check_is_unchanged(const step_request& request, uint64_t hash);
  size_t record(std::string name, const codec::description& type,
                absl::FunctionRef<std::string()> make);

  void reopen_steps();
  void repeat_needed_steps();
  void repeat(std::span<const size_t> steps);

  [[noreturn]] void throw_failure(size_t step) const;
  uint64_t end_of(const journal_step& step) const;
  void note(size_t step, interest shown);
  void cancel(size_t step);
  void settle();
  void run_undo_step(const step_request& request);

  run_steps& run_;
  const rules rules_;
  const journal& journal_;
  const std::function<bool()> park_;
  const condition* awaited_ = nullptr;
  size_t reached_ = 0;  // steps
  size_t settled_ = 0;  // so many of the first steps are not under way
  size_t undone_ = 0;   // so many had begun before the last undo()
  // The last event that the function has learnt of. A new step counts as begun then, so a pause
  // between two steps gives a cancellation no further place to interrupt.
  uint64_t clock_ = 0;
  std::vector<interest> interests_;  // for each step that it has reached
  // For each failed step: how many steps the function had begun when it learnt of that end.
  std::map<size_t, size_t> steps_before_;
  size_t steps_outside_catch_ = 0;  // all steps after so many began in a `catch` block
  std::vector<step_request> undo_;
  std::map<size_t, step_request> repeats_;  // the steps that a retry may begin again
  std::string difference_, limit_;
  std::optional<std::string> next_input_;
  bool is_suspended_ = false, is_undoing_ = false, has_thrown_cancellation_ = false;
};

}  // namespace troupe::entity_detail
