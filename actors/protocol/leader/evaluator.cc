#include "actors/protocol/leader/evaluator.h"

#include <memory>

namespace troupe {

bool evaluator::must_hold(const propose& m) const {
  return m.evaluate || formats_.logs_outcomes() || queue_.running() || !queue_.empty() ||
         !formats_.is_ready();
}

// A new leader does not know yet what is due, but always begins with an evaluation.
void evaluator::run_due_work() {
  if (has_due_work()) want_evaluation();
  advance();
}

void evaluator::on_formats_changed() {
  if (!queue_.running()) end_evaluation();
}

void evaluator::want_evaluation() {
  if (!queue_.has_unevaluated() && on_.may_write()) queue_.hold_empty_proposal();
}

void evaluator::advance() {
  const bool logs_outcomes = formats_.logs_outcomes();
  const auto version = machines_.version();
  if (logs_outcomes && formats_.has_news(version)) want_evaluation();
  if (!queue_.may_begin() || !formats_.is_ready() || !on_.may_begin()) return;
  const auto at = clock_.moment_of_evaluation();
  const auto commands =
      std::make_shared<frames>(queue_.begin({at.time, now()}, node().config.limits.batch,
                                            logs_outcomes ? formats_.opening(version) : frames()));
  const auto result = std::make_shared<std::optional<frames>>();
  const auto evaluate = [=, board = node().board](machine& m) {
    board->measured().is_evaluating = true;
    *result = replacements_of(m, at, *commands);
    board->measured().is_evaluating = false;
  };
  self_->request(options_.machine, caf::infinite, visit{evaluate})
      .then(
          [this, result, version, logs_outcomes](const done&) {
            if (!*result) {
              queue_.refuse_evaluated(raft_errc::invalid);
            } else if (version == machines_.version() &&
                       logs_outcomes == formats_.logs_outcomes()) {
              gather_replacements(**result);
              on_.seal();
            }
            end_evaluation();
          },
          [this](const caf::error&) {
            queue_.refuse(raft_errc::busy);
            end_evaluation();
          });
}

// The first two replacements in a log of outcomes are as in command_format::opening_for.
void evaluator::gather_replacements(frames_view replacements) {
  if (!queue_.awaits_replacements()) return;
  if (formats_.logs_outcomes()) {
    const auto decision = take_front(replacements, 1), due_work = take_front(replacements, 1);
    if (!(*decision.begin()).empty()) {
      // The proposals stay held, and are evaluated again after the decision.
      formats_.on_decided(*decision.begin());
      return on_.gather_own(frames(decision));
    }
    if (!(*due_work.begin()).empty()) on_.gather_own(frames(due_work));
  }
  queue_.replace(replacements);
}

void evaluator::end_evaluation() {
  queue_.end();
  if (formats_.is_ready() && !formats_.logs_outcomes()) queue_.release_plain();
  on_.ended();
}

}  // namespace troupe
