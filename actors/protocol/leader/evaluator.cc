#include "actors/protocol/leader/evaluator.h"

#include <exception>
#include <memory>
#include <optional>

#include "proto/check.h"
#include "proto/trace.h"

namespace troupe {
namespace {

// What the leader asks its machine. The machine's thread reads it.
struct evaluation_request {
  machine::moment at;
  frames commands;
  std::shared_ptr<const command_format::readers> members;  // null unless the log has outcomes
};

// Returns nothing if the machine has failed. A machine_storage_failure passes through.
std::optional<evaluated_commands> evaluate_on(machine& m, const evaluation_request& asked) {
  try {
    evaluated_commands result;
    if (asked.members)
      result = hooks_of(m).evaluate_outcomes(asked.at, *asked.members, asked.commands);
    else
      m.evaluate(asked.at, asked.commands, result.replacements);
    if (!result.decision.empty() || result.replacements.size() == asked.commands.size())
      return result;
    TROUPE_EVENT(warn) << "machine::evaluate must add one replacement for each command";
  } catch (const machine_storage_failure&) {
    throw;
  } catch (const std::exception& e) {
    TROUPE_EVENT(warn) << "machine::evaluate failed: " << e.what();
  } catch (...) {
    TROUPE_EVENT(warn) << "machine::evaluate failed";
  }
  return std::nullopt;
}

}  // namespace

bool evaluator::must_hold(const propose& m) const {
  return m.evaluate || formats_.logs_outcomes() || queue_.running() || !queue_.empty() ||
         !is_ready();
}

// A new leader does not know yet what is due, but always begins with an evaluation.
void evaluator::run_due_work() {
  if (has_due_work()) want_evaluation();
  advance();
}

void evaluator::on_readiness_changed() {
  if (!queue_.running()) end_evaluation();
}

void evaluator::want_evaluation() {
  if (!queue_.has_unevaluated() && on_.may_write()) queue_.hold_empty_proposal();
}

void evaluator::advance() {
  const auto version = machines_.version();
  if (formats_.logs_outcomes() && formats_.has_news(version)) want_evaluation();
  if (!queue_.may_begin() || !is_ready() || !on_.may_begin()) return;
  const auto at = clock_.moment_of_evaluation();
  const auto asked = std::make_shared<const evaluation_request>(
      at, queue_.begin({at.time, now()}, node().config.limits.batch),
      formats_.logs_outcomes() ? formats_.readers_of_outcomes(version) : nullptr);
  const auto result = std::make_shared<std::optional<evaluated_commands>>();
  const auto evaluate = [asked, result, board = node().board](machine& m) {
    board->measured().is_evaluating = true;
    *result = evaluate_on(m, *asked);
    board->measured().is_evaluating = false;
  };
  self_->request(options_.machine, caf::infinite, visit{evaluate})
      .then(
          [this, result, version](const done&) {
            if (!*result) {
              queue_.refuse_evaluated(raft_errc::invalid);
            } else if (version == machines_.version()) {
              gather(**result);
              on_.seal();
            }
            end_evaluation();
          },
          [this](const caf::error&) {
            queue_.refuse(raft_errc::busy);
            end_evaluation();
          });
}

void evaluator::gather(const evaluated_commands& result) {
  TROUPE_CHECK(queue_.running(), "an evaluation runs until its result is gathered");
  if (!queue_.awaits_replacements()) return;
  if (!result.decision.empty()) {
    // The proposals stay held, and are evaluated again after the decision.
    formats_.on_decided(result.decision);
    return gather_own(result.decision);
  }
  if (!result.due_work.empty()) gather_own(result.due_work);
  queue_.replace(result.replacements);
}

void evaluator::gather_own(std::string_view command) {
  frames one;
  one.add(command);
  on_.gather_own(std::move(one));
}

void evaluator::end_evaluation() {
  queue_.end();
  if (is_ready() && !formats_.logs_outcomes()) queue_.release_plain();
  on_.ended();
}

}  // namespace troupe
