#include "actors/protocol/leader/evaluation_queue.h"

#include <exception>
#include <utility>

#include "actors/command_format.h"
#include "proto/trace.h"

namespace troupe {

std::optional<frames> replacements_of(machine& m, machine::moment at, frames_view commands) {
  try {
    frames replacements;
    m.evaluate(at, commands, replacements);
    if (replacements.size() == commands.size()) return replacements;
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

// The first batch of a leader stands for all that earlier leaders wrote.
void evaluation_queue::on_sealed(const batch& b) {
  if (b.kind() == batch_kind::commands || b.kind() == batch_kind::version || !barrier_)
    barrier_ = b.last_index();
}

frames evaluation_queue::begin(evaluation e, byte_count enough, frames opening) {
  running_ = e;
  auto commands = std::move(opening);
  enough += commands.bytes().size();
  for (evaluated_ = 0; evaluated_ < held_.size() && commands.bytes().size() < enough.value;)
    commands.add_all(held_[evaluated_++].what.commands);
  return commands;
}

// Those behind a replacement that is too large have seen its effects, so they are evaluated again.
void evaluation_queue::replace(frames_view replacements) {
  while (evaluated_ > 0) {
    auto& commands = held_.front().what.commands;
    const auto own = take_front(replacements, commands.size());
    if (own.bytes().size() > max_command_bytes) return refuse(raft_errc::too_large, 1);
    work_.resize(commands.bytes().size(), own.bytes().size());
    commands = frames(own);
    --evaluated_;
    release_first();
  }
}

void evaluation_queue::release_plain() {
  while (!empty() && !held_.front().what.evaluate) release_first();
}

void evaluation_queue::release_first() {
  auto first = std::move(held_.front());
  held_.pop_front();
  to_.write(first.what, std::move(first.to));
  for (auto& q : first.reads) to_.read(std::move(q));
}

// They are not in the log, so nothing has happened.
void evaluation_queue::refuse(raft_errc why, size_t count) {
  for (; count > 0 && !empty(); --count, held_.pop_front()) {
    auto& first = held_.front();
    work_.remove(work_bound::cost(first.what.commands.bytes().size()));
    first.to.deliver_in(nullptr, outcome{first.what.id, why});
    for (auto& q : first.reads) to_.read(std::move(q));
  }
  evaluated_ = 0;
}

void evaluation_queue::close(raft_errc why) {
  for (const auto& p : std::exchange(held_, {})) {
    p.to.deliver_at_end(outcome{p.what.id, why});
    for (const auto& q : p.reads) q.to.deliver_at_end(outcome{q.id, why});
  }
}

}  // namespace troupe
