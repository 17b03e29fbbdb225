#include "actors/entities/workflows/function_pass.h"

#include <new>
#include <utility>

#include "absl/strings/str_cat.h"
#include "actors/command_format.h"
#include "actors/entities/workflows/run_limits.h"
#include "actors/protocol/messages/errors.h"
#include "actors/protocol/messages/http_error.h"
#include "actors/runtime/compat/errors.h"

namespace troupe::entity_detail {
namespace {

// A lack of memory and a failure of the disk are no verdict of the function, so they fail the
// write, which is repeated.
run_failure failure_of_exception(const replay& pass) try { throw; } catch (const std::bad_alloc&) {
  throw;
} catch (const machine_storage_failure&) {
  throw;
} catch (const workflow_cancelled&) {
  return {run_phase::cancelled, workflow_cancelled::what(), 410};
} catch (const replay::limit_reached& e) {
  return {.text = e.text};
} catch (const caf::error& e) {  // before std::exception, since an http_error is both
  const auto status = http_status_in(e);
  if (status == 0) return {.text = to_text(e)};
  // 404 means that there is no such run.
  return {.text = compat::to_plain(e).text, .http_status = status == 404 ? 422 : status};
} catch (const step_failed& e) {
  return {.text = e.what(), .retry = pass.resumption_after(e)};
} catch (const std::exception& e) {
  return {.text = e.what()};
} catch (...) {
  return {.text = "an exception that is no std::exception"};
}

}  // namespace

function_pass::function_pass(run_steps& run, const workflow_type& type, replay::rules by,
                             bool wants_thread)
    : run_(run),
      type_(type),
      replay_(run, by, [this] { return thread_ && thread_->park(); }),
      thread_(wants_thread ? function_thread::start([this] { call_and_undo(); }) : nullptr) {}

void function_pass::go_on() {
  if (thread_)
    thread_->resume();
  else
    call_and_undo();
}

std::string function_pass::current_input() {
  for (const auto which : {journal_item::kind::restart_input, journal_item::kind::input}) {
    auto found = run_.store().get(which, type_.input.schema);
    if (!found.ok()) replay_.stop(absl::StrCat("it cannot read ", found.status().message()));
    if (*found) return **std::move(found);
  }
  replay_.stop("its input is missing");
}

void function_pass::call_and_undo() try {
  try {
    result_ = type_.call(replay_, current_input());
    replay_.finish();
    if (auto why = run_limits::check("the result has", result_.size()); !why.empty())
      throw replay::limit_reached{std::move(why)};
    return;
  } catch (const replay::suspension&) {
    throw;
  } catch (...) {
    failure_ = failure_of_exception(replay_);
  }
  replay_.undo();
} catch (const replay::suspension&) {  // NOLINT(bugprone-empty-catch): the replay knows it
} catch (const step_failed& e) {
  absl::StrAppend(&failure_.value().text, "; and while undoing, ", e.what());
}

}  // namespace troupe::entity_detail
