// Writes that the leader's machine replaces before they are logged (machine::evaluate).
//
// The machine needs the state at the end of the log. So the leader holds such a proposal, and all
// requests behind it, until everything before it is applied. All proposals that are held by then
// are evaluated in one call and share one commit.
#include "actors/leader/evaluation.h"

#include <exception>
#include <memory>
#include <utility>

#include "actors/leader/leader.h"
#include "actors/machine.h"
#include "caf/typed_event_based_actor.hpp"
#include "proto/trace.h"

namespace troupe {

void leader::evaluate_held() {
  auto& q = evaluations_;
  if (q.frozen || q.waiting.empty() || !formats_.is_ready(protocol_.members())) return;
  if (!gathering_.empty() || q.applied < q.barrier || !time_.is_right()) return;

  const auto commands = std::make_shared<frames>();
  for (q.in_machine = 0; q.in_machine < q.waiting.size(); ++q.in_machine) {
    if (commands->bytes().size() >= limits().batch.value) break;
    commands->add_all(q.waiting[q.in_machine].what.commands);
  }
  q.frozen = has_time() ? time_.read(now(), agreed_time(now())) : log_time();
  q.began = now();
  const machine::moment at{*q.frozen, time_.offset()};
  const auto replacements = std::make_shared<std::optional<frames>>();
  const auto evaluate = [commands, replacements, at](machine& m) {
    try {
      m.evaluate(at, *commands, replacements->emplace());
      if ((*replacements)->size() == commands->size()) return;
      TROUPE_EVENT(warn) << "machine::evaluate must add one replacement for each command";
    } catch (const std::exception& e) {
      TROUPE_EVENT(warn) << "machine::evaluate failed: " << e.what();
    } catch (...) {
      TROUPE_EVENT(warn) << "machine::evaluate failed";
    }
    replacements->reset();
  };
  self_->request(options_.machine, caf::infinite, visit{evaluate})
      .then(
          [this, replacements, version = machines_.version](const done&) {
            if (!*replacements)
              refuse_held(raft_errc::invalid, evaluations_.in_machine);
            else if (version == machines_.version)
              log_replacements(**replacements);
            end_evaluation();
          },
          [this](const caf::error&) {
            refuse_held(raft_errc::busy);
            end_evaluation();
          });
}

// Those behind a replacement that is too large have seen its effects, so they are evaluated again.
void leader::log_replacements(frames_view replacements) {
  auto& q = evaluations_;
  while (q.in_machine > 0) {
    auto& m = q.waiting.front().what;
    const auto own = take_front(replacements, m.commands.size());
    if (own.bytes().size() > max_command_bytes) {
      refuse_held(raft_errc::too_large, 1);
      break;
    }
    work_.remove(m.commands.bytes().size());
    m.commands = frames(own);
    work_.add(m.commands.bytes().size());
    --q.in_machine;
    release_held();
  }
  if (!gathering_.empty()) seal(batch_kind::commands);
}

void leader::end_evaluation() {
  auto& q = evaluations_;
  q.frozen.reset();
  q.in_machine = 0;
  if (!formats_.is_ready(protocol_.members())) return;
  while (!q.waiting.empty() && !q.waiting.front().what.evaluate) release_held();
  want_seal();
  evaluate_held();
}

void leader::release_held() {
  auto first = std::move(evaluations_.waiting.front());
  evaluations_.waiting.pop_front();
  gather(first.what, std::move(first.to));
  for (auto& q : first.reads_behind) await_round(std::move(q));
}

// They are not in the log, so nothing happened.
void leader::refuse_held(raft_errc why, size_t most) {
  auto& q = evaluations_;
  for (; most > 0 && !q.waiting.empty(); --most, q.waiting.pop_front()) {
    auto& first = q.waiting.front();
    work_.remove(work_bound::cost(first.what.commands.bytes().size()));
    first.to.deliver(self_, refusal(first.what.id, why));
    for (auto& read : first.reads_behind) await_round(std::move(read));
  }
  q.in_machine = 0;
}

}  // namespace troupe
