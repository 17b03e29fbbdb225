#include "actors/programs/waiting/watched_reads.h"

#include <utility>

#include "actors/types/describe.h"
#include "proto/check.h"

namespace troupe {

// The last answer may be older than one that this waiter has seen at another host.
void watched_reads::add(const watched_read& read, uint64_t waiter, callback then) {
  const auto at = reads_.try_emplace(read).first;
  at->second.waiters[waiter] = {std::move(then), at->second.round + 1};
  make_due(at);
}

void watched_reads::remove(const watched_read& read, uint64_t waiter) {
  const auto at = reads_.find(read);
  if (at == reads_.end()) return;
  auto& shared = at->second;
  shared.waiters.erase(waiter);
  if (shared.waiters.empty() && !shared.is_running && !shared.is_due) reads_.erase(at);
}

void watched_reads::on_change(change_topic topic) {
  for (auto at = reads_.lower_bound({topic, ""}); at != reads_.end() && at->first.topic == topic;
       ++at)
    make_due(at);
}

void watched_reads::repeat_older(instant than) {
  for (auto at = reads_.begin(); at != reads_.end(); ++at)
    if (at->second.began <= than) make_due(at);
}

void watched_reads::make_due(position read) {
  if (std::exchange(read->second.is_due, true) || read->second.is_running) return;
  queue_.push_back(read);
}

std::optional<watched_read> watched_reads::begin_next(instant now) {
  while (!queue_.empty() && running_ < max_running) {
    const auto at = queue_.front();
    queue_.pop_front();
    auto& shared = at->second;
    if (shared.waiters.empty()) {
      reads_.erase(at);
      continue;
    }
    TROUPE_CHECK(shared.is_due && !shared.is_running,
                 "a read is queued once, and only while it does not run");
    ++running_;
    ++shared.round;
    shared.began = now;
    shared.is_due = false;
    shared.is_running = true;
    return at->first;
  }
  return std::nullopt;
}

// A group without a leader would otherwise let the queued reads time out a few at a time.
void watched_reads::on_answer(const watched_read& read, watched_answer answer) {
  TROUPE_CHECK(running_ > 0, "each answer is to a read that runs");
  --running_;
  if (answer.code == raft_errc::outcome_unknown || answer.code == raft_errc::not_leader) {
    for (const auto at : std::exchange(queue_, {})) {
      ++at->second.round;
      at->second.is_due = false;
      watched_answer same{answer.code};
      finish(at, same);
    }
  }
  finish(reads_.find(read), answer);
}

void watched_reads::finish(position read, watched_answer& answer) {
  TROUPE_CHECK(read != reads_.end(), "a read stays until its answer");
  auto& shared = read->second;
  const std::pair now(answer.code, codec::hash_of(answer.result));
  const bool differs = std::exchange(shared.last_answer, now) != now || read->first.entry.empty();
  for (auto& [number, w] : shared.waiters)
    if (w.first_round <= shared.round && (!std::exchange(w.has_answer, true) || differs))
      w.on_answer(answer);
  shared.is_running = false;
  if (shared.is_due)
    queue_.push_back(read);
  else if (shared.waiters.empty())
    reads_.erase(read);
}

void watched_reads::end_all(raft_errc why) {
  queue_.clear();
  for (const auto& [read, shared] : std::exchange(reads_, {})) {
    watched_answer last{why};
    for (const auto& [number, w] : shared.waiters) w.on_answer(last);
  }
}

}  // namespace troupe
