// The messages that every workflow takes, and the exceptions that its function may get.
#pragma once

#include <optional>
#include <stdexcept>
#include <string>
#include <utility>

#include "../../runtime/compat/type_ids.h"
#include "../program/keys.h"

namespace troupe {

// Reads what the function has returned. A run that is open answers with an error that equals
// raft_errc::not_ready, a failed one with its error, and an unknown one with the HTTP status 404.
struct workflow_result {
  static constexpr std::string_view log_name = "troupe::result";
};

struct cancel_workflow {
  static constexpr std::string_view log_name = "troupe::cancel";
  static constexpr bool allows_missing_fields = true;
  // Ends a run that is stopped, without undoing anything. `ctl abandon` does that for any run.
  bool abandon = false;

  friend auto inspect(auto& f, cancel_workflow& m) { return TROUPE_FIELDS(f, m.abandon); }
};

// A call, task or other workflow has ended with an error.
class step_failed : public std::runtime_error {
 public:
  // A run keeps only the beginning of its error, so a long name is cut.
  step_failed(const std::string& step, std::string error)
      : std::runtime_error("the step '" + step.substr(0, 128) + "' has failed: " + error),
        error_(std::move(error)) {}

  // As its handler or worker has worded it.
  const std::string& error() const { return error_; }

 private:
  std::string error_;
};

// It is no std::exception, so that a loop that tries again after any error does not catch it.
class workflow_cancelled {
 public:
  static const char* what() { return "the run was cancelled"; }
};

namespace entity_detail {

// From a run to each one that waits for it, or with one of the flags in the other direction.
struct run_ended {
  static constexpr std::string_view log_name = "troupe::run_ended";
  std::string schema = {}, result = {}, error = {};
  // The journal_step::request_hash of the steps that it answers. Before cluster version 7 it is 0.
  uint64_t request_hash = 0;
  // The sender no longer wants the result. It still gets one run_ended.
  bool withdraws = false;
  bool detaches = false;  // no withdrawal cancels the run from now on

  friend auto inspect(auto& f, run_ended& m) {
    return TROUPE_FIELDS(f, m.schema, m.result, m.error, m.request_hash, m.withdraws, m.detaches);
  }
};

struct workflow_timer {
  enum class purpose : uint8_t {
    step = 0,
    resume = 1,
    erase = 2,
    undo_alarm = 3,
    // The others are notices from the leader, and are never set.
    abandon = 4,
    retry_undo = 5,
    timer_dropped = 6,   // an operator has dropped the timer `id`
    attempt_failed = 7,  // the task `id` has failed, and gets another attempt
  };
  static constexpr std::string_view log_name = "troupe::wake";
  purpose what = purpose::step;
  uint64_t id = 0;
  // For `erase`, from cluster version 7 on: the served time at which the retention ends.
  std::optional<uint64_t> kept_until = {};

  friend auto inspect(auto& f, workflow_timer& m) {
    return TROUPE_FIELDS(f, m.what, m.id, m.kept_until);
  }
};

}  // namespace entity_detail
}  // namespace troupe

TROUPE_MESSAGE_TYPES(troupe::compat::first_test_type_id - 6, troupe::workflow_result,
                     troupe::cancel_workflow, troupe::entity_detail::run_ended);
