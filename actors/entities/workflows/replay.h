// One pass through a workflow's function, from its top. A step that the journal has gives its
// answer again, and the first that has none ends the pass by an exception.
//
// The function must reach the journal's steps in their order. So a new step begins only after all
// earlier ones were found unchanged.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "../replica/entity_write.h"
#include "journal_rows.h"
#include "workflow_messages.h"

namespace troupe::entity_detail {

struct step_request {
  journal_step::kind what = journal_step::kind::call;
  std::string name;
  entity_id target = {};
  // Of a call, task or child: the program's message, and its wrapper.
  type_hash wrapper = 0;
  machine_version since = {};
  const codec::schema* schema = nullptr;
  std::string message = {};
  timer_delay delay = {};
};

// Sets the timer of the workflow that is being handled, and returns its id.
uint64_t set_timer(entity_write& write, workflow_timer::purpose what, timer_delay delay);
// The entry that such a timer gives to its run.
std::string entry_of_timer(const shard_program& program, const entity_id& run,
                           const workflow_timer& timer);

class replay {
 public:
  // It is no std::exception. A function that catches it anyway gets it again at each step.
  struct suspension {};

  // All must outlive it.
  replay(journal& of, journal_rows& rows, entity_write& write)
      : journal_(of), rows_(rows), write_(write) {}

  // -- for the function --

  const entity_write& write() const { return write_; }
  uint64_t version() const { return journal_.version; }
  const journal_step& at(size_t step) const { return journal_.steps[step]; }
  bool is_next(std::string_view name) const {
    return reached_ < journal_.steps.size() && at(reached_).name == name;
  }

  // Returns the step's position in the journal.
  size_t begin(step_request request);
  // The same for a step whose answer is `value`, unless it has one already.
  size_t record(std::string name, const codec::description& type, std::string value);
  // Returns the position among `steps` of the one that has ended first.
  size_t await_first(std::span<const size_t> steps);
  bool await_failure(size_t position);
  // Waits for the step, and throws its error. Nothing if it has timed out.
  std::optional<std::string> await(size_t position, const codec::description& type);
  // The journal gets its name, so that no release drops it unnoticed.
  void add_undo(step_request request);
  // Runs those steps, the last one first, and then throws the first error among them.
  void undo();
  [[noreturn]] void restart();
  // The function does not fit the journal.
  [[noreturn]] void stop(std::string why);

  // -- after it --

  bool is_suspended() const { return is_suspended_; }
  bool restarts() const { return restarts_; }
  bool has_thrown_cancellation() const { return has_thrown_cancellation_; }
  // Empty if the function has reached all steps of the journal, and each was as before.
  std::string difference() const;

 private:
  [[noreturn]] void suspend();
  [[noreturn]] void throw_cancellation();
  bool has_cancellation_before(uint64_t event) const;
  void settle(size_t count);
  void start(journal_step& step, const step_request& request);
  std::vector<journal_message>::iterator message_for(const journal_step& step);
  uint64_t end_of(const journal_step& step);

  journal& journal_;
  journal_rows& rows_;
  entity_write& write_;
  size_t reached_ = 0;                                 // steps
  std::vector<std::pair<step_request, size_t>> undo_;  // each with the number of steps before it
  std::string difference_;
  bool is_suspended_ = false, is_undoing_ = false, restarts_ = false;
  bool has_thrown_cancellation_ = false;
};

}  // namespace troupe::entity_detail
