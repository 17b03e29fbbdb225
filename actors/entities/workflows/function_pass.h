// One call of a run's function, and of its undo steps if it fails.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "actors/entities/workflows/function_thread.h"
#include "actors/entities/workflows/run_steps.h"
#include "actors/entities/workflows/workflow_type.h"

namespace troupe::entity_detail {

struct run_failure {
  run_phase phase = run_phase::failed;
  std::string text;
  int http_status = 422;
  resumption retry = {};
};

class function_pass {
 public:
  // Both must outlive it. With a thread, the pass goes on in later handlers.
  function_pass(run_steps& run, const workflow_type& type, replay::rules by, bool wants_thread);

  // Runs the function until it waits or ends.
  void go_on();
  bool is_parked() const { return thread_ && !thread_->has_ended(); }

  replay& steps() { return replay_; }
  // These two count only if the replay has neither a difference nor is suspended.
  std::string& result() { return result_; }
  std::optional<run_failure>& failure() { return failure_; }

 private:
  void call_and_undo();
  std::string current_input();

  run_steps& run_;
  const workflow_type& type_;
  replay replay_;
  std::string result_;
  std::optional<run_failure> failure_;
  std::unique_ptr<function_thread> thread_;  // last, since its function uses the others
};

}  // namespace troupe::entity_detail
