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
  // Ends a run that is stopped or full, without undoing anything.
  bool abandon = false;

  friend auto inspect(auto& f, cancel_workflow& m) { return TROUPE_FIELDS(f, m.abandon); }
};

// A call, task or other workflow has ended with an error.
class step_failed : public std::runtime_error {
 public:
  step_failed(const std::string& step, std::string error)
      : std::runtime_error("the step '" + step + "' has failed: " + error),
        error_(std::move(error)) {}

  // As its handler or worker has worded it.
  const std::string& error() const { return error_; }

 private:
  std::string error_;
};

class workflow_cancelled : public std::runtime_error {
 public:
  workflow_cancelled() : std::runtime_error("the run was cancelled") {}
};

namespace entity_detail {

// From a workflow to each one that has started it.
struct run_ended {
  static constexpr std::string_view log_name = "troupe::run_ended";
  std::string schema, result, error;

  friend auto inspect(auto& f, run_ended& m) {
    return TROUPE_FIELDS(f, m.schema, m.result, m.error);
  }
};

struct workflow_timer {
  enum class purpose : uint8_t { step = 0, resume = 1, erase = 2 };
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
