#include "testing/explore/search.h"

#include <deque>
#include <ranges>
#include <utility>

#include "absl/container/flat_hash_set.h"
#include "testing/explore/state_graph.h"

namespace troupe::explore {
namespace {

// How a state was first reached. States are numbered in that order.
struct origin {
  uint32_t from = 0, step = 0;
};

std::vector<std::string> story_of(state_graph& graph, const std::deque<origin>& origins,
                                  origin last) {
  std::vector<uint32_t> steps{last.step};
  for (; last.from != 0; steps.push_back(last.step)) last = origins[last.from];
  std::vector<std::string> story;
  auto at = graph.first();
  for (uint32_t left : steps | std::views::reverse)
    graph.for_each_step(state_graph::state(at), [&](const auto& next, auto text, auto) {
      if (left-- != 0) return;
      at = next;
      story.emplace_back(text);
    });
  return story;
}

}  // namespace

search_result search(const setup& bounds, uint64_t max_states) {
  state_graph graph(bounds);
  std::deque<state_graph::state> open{graph.first()};
  absl::flat_hash_set<uint64_t> seen{graph.hash_of(open.front())};
  std::deque<origin> origins(1);
  search_result result;
  origin last;
  for (uint32_t from = 0, level_end = 1; !open.empty() && seen.size() < max_states; ++from) {
    if (from == level_end) ++result.depth, level_end = static_cast<uint32_t>(origins.size());
    uint32_t step = 0;
    graph.for_each_step(open.front(), [&](const auto& next, auto, std::string_view broken) {
      const origin here{from, step++};
      if (seen.insert(graph.hash_of(next)).second) {
        origins.push_back(here);
        open.push_back(next);
        if (broken.empty()) broken = graph.broken_rule(next);
      }
      if (!broken.empty() && result.broken.empty()) result.broken = broken, last = here;
    });
    if (!result.broken.empty()) break;
    open.pop_front();
  }
  if (!result.broken.empty()) result.story = story_of(graph, origins, last);
  result.states = seen.size();
  result.is_exhausted = open.empty();
  return result;
}

std::ostream& operator<<(std::ostream& out, const search_result& r) {
  out << r.states << " states, up to " << r.depth << " steps, "
      << (r.is_exhausted ? "exhausted" : "not exhausted") << '\n';
  for (size_t i = 0; i < r.story.size(); ++i) out << "  " << i + 1 << ". " << r.story[i] << '\n';
  if (!r.broken.empty()) out << "BROKEN: " << r.broken << '\n';
  return out;
}

}  // namespace troupe::explore
