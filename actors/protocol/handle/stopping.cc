#include "actors/protocol/edge/stopping.h"

#include <algorithm>
#include <deque>
#include <future>

#include "actors/protocol/messages/messages.h"
#include "actors/protocol/messages/patience.h"
#include "actors/raft.h"
#include "proto/trace.h"

namespace troupe {

// A few are taken at a time, so that some are complete when the time is up.
void take_last_snapshots(std::span<raft> nodes, duration timeout) {
  constexpr size_t max_at_once = 16;
  if (nodes.empty() || !core::is_automatic(nodes[0].config().compaction)) return;
  const auto until = std::chrono::steady_clock::now() +
                     bounded(std::min(timeout, nodes[0].config().stop_snapshot_timeout));
  // A replay may mend a state that differs, and a snapshot would keep it.
  const auto would_replay = [](const metrics& m) {
    return m.life == node_life::running && m.hang.empty() && !m.results_differ &&
           (m.totals.commands > 0 || m.has_results) && m.applied > m.snapshot;
  };
  std::deque<std::future<admin_reply>> running;
  for (auto& node : nodes) {
    const auto left = until - std::chrono::steady_clock::now();
    if (left <= duration() || !node.board()->read(would_replay)) continue;
    running.push_back(node.order(snapshot_now{node.id()}, left, duration()));
    if (running.size() < max_at_once) continue;
    running.front().wait_until(until);
    running.pop_front();
  }
  for (const auto& answer : running) answer.wait_until(until);
}

duration exit_timeout(std::span<raft> nodes, duration timeout) {
  constexpr duration for_the_others = std::chrono::seconds(2);
  if (timeout <= for_the_others) return timeout;
  for (const auto& node : nodes) {
    const auto hang = node.board()->read([](const metrics& m) { return m.hang; });
    if (hang.empty()) continue;
    TROUPE_EVENT(error) << "no clean stop is possible: " << hang;
    return for_the_others;
  }
  return timeout;
}

}  // namespace troupe
