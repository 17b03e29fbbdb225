#include "actors/protocol/leader/evaluation_queue.h"

#include <utility>

#include "proto/check.h"

namespace troupe {

// The first batch of a leader stands for all that earlier leaders wrote.
void evaluation_queue::on_sealed(const batch& b) {
  if (b.kind() == batch_kind::commands || b.kind() == batch_kind::version || !barrier_)
    barrier_ = b.last_index();
}

frames evaluation_queue::begin(evaluation e, byte_count enough) {
  TROUPE_CHECK(may_begin(), "an evaluation sees the state at the end of the log, and runs alone");
  running_ = e;
  frames commands;
  for (evaluated_ = 0; evaluated_ < held_.size() && commands.bytes().size() < enough.value;)
    commands.add_all(held_[evaluated_++].what.commands);
  return commands;
}

// Those behind a replacement that is too large have seen its effects, so they are evaluated again.
void evaluation_queue::replace(frames_view replacements) {
  while (evaluated_ > 0) {
    auto& commands = held_.front().what.commands;
    TROUPE_CHECK(replacements.size() >= commands.size(), "each command has a replacement");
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
