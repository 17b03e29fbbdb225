// The messages that every workflow takes, and the exceptions that its function may get.
#pragma once

#include <optional>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "../../programs/description/program_types.h"
#include "../../programs/description/struct_options.h"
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

// Resumes a failed run at its failed steps, or starts it anew if undo steps have run.
struct retry_workflow {
  static constexpr std::string_view log_name = "troupe::retry";
};

// Removes a run that has ended, so that its key is free.
struct erase_workflow {
  static constexpr std::string_view log_name = "troupe::erase";
};

// Reads what the function has last passed to `report`. Only for a workflow with a `progress_type`.
struct workflow_progress {
  static constexpr std::string_view log_name = "troupe::progress";
};

// Starts or joins a run and gives it a message, or does neither. Only for a message that declares
// `may_start_run`.
template <class W, class M>
struct start_and_send {
  static constexpr uint64_t since_version = since_version_of<M>().value;
  static constexpr bool troupe_is_retired = requires { requires M::troupe_is_retired; }
  || decltype(retired_of<W>())::template has<M>;
  static std::string make_log_name() { return name_for(log_name_of<M>()); }
  static std::vector<std::string> make_names() {
    auto names = names_of<M>();
    for (auto& name : names) name = name_for(name);
    return names;
  }
  static std::string name_for(const std::string& message) {
    return "troupe::run_and_" + codec::without_namespace(message);
  }

  W input{};
  M message{};

  friend auto inspect(auto& f, start_and_send& m) { return TROUPE_FIELDS(f, m.input, m.message); }
};

namespace entity_detail {
class replay;
}

// A call, task or other workflow has ended with an error.
class step_failed : public std::runtime_error {
 public:
  // A run keeps only the beginning of its error, so a long name is cut.
  step_failed(const std::string& step, std::string error, int http_status = 0)
      : std::runtime_error("the step '" + step.substr(0, 128) + "' has failed: " + error),
        error_(std::move(error)),
        http_status_(http_status) {}

  // As its handler or worker has worded it.
  const std::string& error() const { return error_; }
  // That of an http_error, or of the other run. 0 for any other error.
  int http_status() const { return http_status_; }

 private:
  friend entity_detail::replay;

  std::string error_;
  int http_status_;
  std::optional<size_t> position_;  // of its step; none if the program has made it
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
  bool detaches = false;     // no withdrawal cancels the run from now on
  uint16_t http_status = 0;  // of the error, from cluster version 7 on
  // The sender has been retried, and is about to start this run again. With the first it resumes,
  // and with the second it has started anew.
  bool retries = false, renews = false;

  friend auto inspect(auto& f, run_ended& m) {
    return TROUPE_FIELDS(f, m.schema, m.result, m.error, m.request_hash, m.withdraws, m.detaches,
                         m.http_status, m.retries, m.renews);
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
TROUPE_MESSAGE_TYPES(troupe::compat::first_test_type_id - 11, troupe::retry_workflow,
                     troupe::erase_workflow, troupe::workflow_progress);
