// The handlers of a workflow's entity, without its types. Each notes its event in the journal, and
// replays the function.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "replay.h"

namespace troupe::entity_detail {

// The response to a call or a task.
struct step_answer {
  uint64_t effect = 0;
  const std::string* schema = nullptr;
  std::optional<std::string> value = {};
  std::string error = {};
};

// The part of a workflow's state that has the program's types.
class typed_run {
 public:
  virtual ~typed_run() = default;

  // Calls the function. Its result, or the input of its restart, is pending until keep_ending().
  virtual void call(replay& pass) = 0;
  virtual void keep_ending() = 0;
  virtual run_ended result() const = 0;
  virtual timer_delay retention() const = 0;
};

// The error that the read workflow_result gives; none if the run has a result.
caf::error error_of_run(const journal& j);

class workflow_run {
 public:
  static constexpr size_t max_inbox_bytes = 32 << 10;
  // A larger state takes no answer, so that it keeps room for the steps that undo the run.
  static constexpr size_t full_state_bytes = entity_limits::state_bytes * 3 / 4;

  // All must outlive it.
  workflow_run(journal& of, entity_write& write, typed_run& typed)
      : journal_(of), write_(write), typed_(typed), rows_(of, write.rows()) {}
  // Call it after one of the following has succeeded.
  void save() { rows_.save(); }

  caf::error on_start(bool has_same_input);
  caf::error on_cancel(const cancel_workflow& m);
  caf::error on_message(type_hash type, const std::string& schema, std::string bytes);
  // These two never fail.
  caf::error on_answer(const step_answer& answer);
  caf::error on_child_ended(const run_ended& m);
  // Fails while the run is stopped, so that operators see it, and Troupe tries again.
  caf::error on_timer(const workflow_timer& m);

 private:
  struct failure {
    run_phase phase = run_phase::failed;
    std::string text;
    int http_status = 422;
  };

  static failure failure_of_exception();
  caf::error check_is_under_way() const;
  journal_step* open_step(uint64_t effect);
  bool has_room_for(size_t answer) const;
  bool is_full() const;
  void end_step(journal_step& step, const step_answer& answer);
  void advance();
  std::optional<failure> call_and_undo(replay& pass);
  void cancel_resume_timer();
  void cancel_timers();
  void restart(const replay& pass);
  void end(std::optional<failure> why);
  void keep_result_for(uint64_t ms);
  uint64_t retention_left(const workflow_timer& erase) const;
  void erase_unless_retained(const workflow_timer& erase);
  void tell_parents();

  journal& journal_;
  entity_write& write_;
  typed_run& typed_;
  journal_rows rows_;
};

}  // namespace troupe::entity_detail
