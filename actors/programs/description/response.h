// How a call or a task has ended, as the handler of its sender gets it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "../../types/field_names.h"

namespace troupe {
namespace codec {

// `printed` is what to_text has made under any version of CAF, and may be cut short. Logs have only
// that form. An error without a text of its own is returned as it is.
std::string bare_text_of_error(std::string_view printed);

// For `refuse`.
template <class Request>
void response_of_void() {
  static_assert(sizeof(Request) == 0,
                "a response without a result has no second argument: write `response<Request>`");
}

}  // namespace codec

// The errors with which Troupe ends a call or a task. Logs have these texts, so they never change.
inline constexpr char call_refused_by_target[] = "raft: the call is refused: ";  // and a reason
inline constexpr char call_dropped_by_operator[] =
    "raft: the call is refused: an operator has dropped it";
inline constexpr char call_failed_by_operator[] = "an operator has failed the call";
inline constexpr char call_result_lost[] = "raft: the call was handled, but its result is lost";
inline constexpr char task_cancelled[] = "the task was cancelled";
inline constexpr char task_cancelled_in_time[] = "the task was cancelled before it began";

// What has become of a call or a task.
enum class call_outcome : uint8_t {
  handled,  // it has taken effect
  refused,  // it has had no effect, unless a replicated actor's handler keeps a change
  unknown,  // it may have taken effect, or still may
};

// What the target of a call or the worker of a task has answered. `Result` is the value that it
// returns; the default is for one that returns nothing.
template <class Request, class Result = std::monostate>
struct response {
  using response_to = Request;

  uint64_t id = 0;  // as `call` or `run` returned it
  Request request{};
  std::optional<Result> result = {};
  std::string error = {};  // if there is no result: the error, as to_text prints it
  // The result was too large, unreadable or no longer kept, or an operator has given up on it.
  bool is_result_lost = false;
  // Only for entities: the one that has made the call or run the task was erased since. Its handler
  // runs on a new struct, and only the calls and tasks that it starts take effect.
  bool is_for_earlier_entity = false;
  bool is_of_task = false;

  call_outcome outcome() const {
    using enum call_outcome;
    if (result) return handled;
    if (is_result_lost) return is_of_task || error == call_result_lost ? handled : unknown;
    if (is_of_task) return may_have_run() ? unknown : refused;
    return error == call_failed_by_operator ? unknown : refused;
  }
  // The error as its handler or worker has worded it, such as the `what()` of an exception.
  std::string error_text() const { return codec::bare_text_of_error(error); }
  // Whether its sender has cancelled this task.
  bool is_cancelled() const { return error == task_cancelled || error == task_cancelled_in_time; }
  // False only for a task that was cancelled before any attempt could reach a worker.
  bool may_have_run() const { return error != task_cancelled_in_time; }
  // Whether the target's handler has thrown or returned the error. Other errors are Troupe's: a
  // lost result, a write past a limit, or `ctl fail-calls`. For a task it is also true after a
  // timeout.
  bool is_handler_error() const {
    return !result && !is_result_lost && !is_cancelled() && error != call_failed_by_operator &&
           !error.starts_with(call_refused_by_target);
  }

  friend auto inspect(auto& f, response& r) {
    TROUPE_TRANSIENT(f, r.is_for_earlier_entity, r.is_of_task);
    return f(r.id, r.request, r.result, r.error, r.is_result_lost);
  }
};

// It has all members, so that the assertion is the only error.
template <class Request>
struct response<Request, void> : response<Request> {
  static_assert(codec::refuse<codec::response_of_void<Request>>);
};

}  // namespace troupe
