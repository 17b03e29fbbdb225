#include "actors/hosts/placement/move_runner.h"

#include <algorithm>
#include <iterator>
#include <memory>
#include <utility>

#include "absl/strings/escaping.h"
#include "actors/hosts/placement/announcement_json.h"
#include "proto/trace.h"

namespace troupe::planning {
namespace {

constexpr duration shortest_rest = std::chrono::seconds(1), longest_rest = std::chrono::minutes(10);

// The host that does the work.
node_id site_of(const replica_move& m) { return m.to ? m.to : m.from; }

}  // namespace

proto::Announcement::Move to_proto(const replica_move& m) {
  proto::Announcement::Move out;
  out.set_group(m.group);
  out.set_from(m.from.value);
  out.set_to(m.to.value);
  out.set_reason(name_of(m.why));
  return out;
}

move_runner::~move_runner() {
  cancel_all();
  for (const auto& worker : workers_) threads_.wait(duration::max(), worker);
}

void move_runner::set_waiting(const std::vector<replica_move>& moves) {
  std::erase_if(workers_, [this](const auto& w) { return threads_.wait(duration(), w); });
  const std::lock_guard lock(mutex_);
  // Groups whose last move failed go last. A failure makes the target host rest, so a group that
  // always fails would otherwise keep all other groups from that host.
  waiting_.clear();
  for (const bool has_failed : {false, true})
    for (const auto& m : moves)
      if (failed_groups_.contains(m.group) == has_failed) waiting_.push_back(m);
  while (const auto next = begin_next()) {
    const auto task =
        std::make_shared<std::packaged_task<void()>>([this, move = *next] { work(move); });
    workers_.push_back(task->get_future());
    const auto started = threads_.launch(system_, "troupe.move", [task] { (*task)(); });
    if (started.ok()) continue;
    note_result(**next, started);
    running_.erase(*next);
  }
}

void move_runner::cancel(const std::string& group) {
  const std::lock_guard lock(mutex_);
  for (auto& m : running_)
    if (m.what.group == group) m.cancelled = true;
}

void move_runner::cancel_all() {
  const std::lock_guard lock(mutex_);
  waiting_.clear();
  for (auto& m : running_) m.cancelled = true;
}

move_runner::state move_runner::get() const {
  const std::lock_guard lock(mutex_);
  state now{.waiting = waiting_.size()};
  for (const auto& m : running_) now.running.emplace(m.what.group, m.what);
  for (const auto& [host, f] : failures_)
    if (threads_.now() < f.until) now.resting.emplace(host, f);
  return now;
}

// The caller has the lock.
std::optional<move_runner::running_moves::iterator> move_runner::begin_next() {
  if (running_.size() >= max_moves_at_once) return std::nullopt;
  host_ids busy;
  for (const auto& m : running_) busy.insert(site_of(m.what));
  for (const auto& [host, f] : failures_)
    if (threads_.now() < f.until) busy.insert(host);
  const auto next =
      std::ranges::find_if(waiting_, [&](const auto& m) { return !busy.contains(site_of(m)); });
  if (next == waiting_.end()) return std::nullopt;
  running_.emplace_back().what = std::move(*next);
  waiting_.erase(next);
  return std::prev(running_.end());
}

void move_runner::work(running_moves::iterator move) {
  for (;;) {
    const auto result = carry_out_(move->what, move->cancelled);
    const std::lock_guard lock(mutex_);
    note_result(*move, result);
    running_.erase(move);
    const auto next = begin_next();
    if (!next) return;
    move = *next;
  }
}

// Only a successful move with a target clears the failures of its group and target. A cleanup has
// no target and often follows a failed move. If it cleared them, the rest would never grow.
void move_runner::note_result(const running_move& move, const absl::Status& result) {
  const auto& m = move.what;
  if (result.ok()) {
    TROUPE_EVENT(info) << "moved " << text_of(to_proto(m));
    failures_.erase(m.to);
    if (m.to) failed_groups_.erase(m.group);
    return;
  }
  failed_groups_.insert(m.group);
  auto& f = failures_[site_of(m)];
  const auto rest = std::clamp(2 * f.rest, shortest_rest, longest_rest);
  f = {m, move.cancelled ? "it was cancelled" : std::string(result.message()), rest,
       threads_.now() + rest};
  TROUPE_EVENT(warn) << "could not move " << text_of(to_proto(m)) << ": "
                     << absl::CHexEscape(f.why);
}

}  // namespace troupe::planning
