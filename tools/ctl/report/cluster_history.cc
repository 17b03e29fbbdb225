#include "tools/ctl/report/cluster_history.h"

#include <algorithm>
#include <numeric>
#include <utility>

#include "absl/strings/str_cat.h"
#include "actors/protocol/board/measurements.h"

namespace troupe::tools {
namespace {

constexpr size_t plotted_seconds = 60, shown_events = 8;

template <class T>
void add_newest(std::vector<T>& all, T newest, size_t most) {
  all.push_back(std::move(newest));
  if (all.size() > most) all.erase(all.begin());
}

// Null if the node did not answer, or was no member.
const status* answer_of(node_id id, const cluster_look& c) {
  const auto it = c.nodes.find(id);
  return it != c.nodes.end() && it->second ? &*it->second : nullptr;
}

// How much a count of this node grew between the two looks; nothing when it did not tell twice. A
// node that started again counts from 0.
std::optional<uint64_t> growth(uint64_t usage::*count, const status* node,
                               const cluster_look& before) {
  const auto* old = node == nullptr ? nullptr : answer_of(node->id, before);
  if (old == nullptr || !old->usage || !node->usage) return std::nullopt;
  return (*node->usage).*count - std::min((*node->usage).*count, (*old->usage).*count);
}

uint64_t reads_between(const cluster_look& before, const cluster_look& now) {
  uint64_t reads = 0;
  for (const auto& [id, node] : now.nodes)
    reads += growth(&usage::reads, answer_of(id, now), before).value_or(0);
  return reads;
}

// 99 % of the writes between the two looks took at most so many nanoseconds. 0: there were none.
uint64_t latency_between(const cluster_look& before, const cluster_look& now) {
  std::vector<uint64_t> counts(std::size(time_bounds));
  for (const auto& [id, node] : now.nodes) {
    const auto* old = answer_of(id, before);
    if (!node || old == nullptr || old->write_times.size() != node->write_times.size()) continue;
    // A node that started again counts from 0.
    for (size_t i = 0; i < old->write_times.size(); ++i)
      counts[std::min(i, counts.size() - 1)] +=
          node->write_times[i] - std::min(node->write_times[i], old->write_times[i]);
  }
  std::partial_sum(counts.begin(), counts.end(), counts.begin());
  const auto all = counts.back();
  if (all == 0) return 0;
  return time_bounds[std::lower_bound(counts.begin(), counts.end() - 1, all - all / 100) -
                     counts.begin()];
}

std::vector<std::string> events_between(const cluster_look& before, const cluster_look& now) {
  std::vector<std::string> events;
  const auto tell = [&](node_id id, const auto&... what) {
    events.push_back(absl::StrCat("node ", id.value, " ", what...));
  };
  for (const auto& [id, node] : before.nodes)
    if (!now.nodes.contains(id)) tell(id, "was removed");
  for (const auto& [id, node] : now.nodes) {
    const auto* old = answer_of(id, before);
    if (!before.nodes.contains(id))
      tell(id, "was added");
    else if (node.has_value() != (old != nullptr))
      tell(id, node ? "answers again" : "stopped answering");
    if (!node || old == nullptr) continue;
    if (node->role != old->role)
      tell(id, "became ", node->role, " in term ", node->vote.leader.in.value);
    if (node->snapshot > old->snapshot) tell(id, "has a snapshot up to ", node->snapshot.value);
  }
  return events;
}

}  // namespace

void cluster_history::add(cluster_look now, const std::string& when) {
  const auto earlier = committed_;
  for (const auto& [id, node] : now.nodes)
    if (node) committed_ = std::max(committed_, node->committed);
  if (before_) {
    // A follower may be catching up. Without its counts, the log entries stand in.
    const auto writes = growth(&usage::writes, leader_of(now), *before_);
    add_newest(past_.writes, writes.value_or(earlier ? committed_.value - earlier.value : 0),
               plotted_seconds);
    add_newest(past_.reads, reads_between(*before_, now), plotted_seconds);
    add_newest(past_.latencies, latency_between(*before_, now), plotted_seconds);
    for (const auto& event : events_between(*before_, now))
      add_newest(past_.events, absl::StrCat(when, " ", event), shown_events);
  }
  before_ = std::move(now);
}

}  // namespace troupe::tools
