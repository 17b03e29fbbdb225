#include "testing/explore/search.h"

#include <deque>
#include <ranges>

#include "testing/explore/hash_set.h"
#include "testing/explore/state_graph.h"

namespace troupe::explore {
namespace {

// How a state was first reached. States are numbered in that order.
struct origin {
  uint32_t from = 0, step = 0;
};

// The states whose edges are still to be followed, packed one behind the other.
class state_queue {
 public:
  bool empty() const { return numbers_.empty(); }
  void push(const state& s) {
    for (const auto n : s.nodes) numbers_.push_back(n);
    numbers_.push_back(static_cast<uint32_t>(s.network.size()));
    for (const auto m : s.network) numbers_.push_back(m);
  }
  void pop_into(state& s) {
    for (auto& n : s.nodes) n = pop();
    s.network.resize(pop());
    for (auto& m : s.network) m = pop();
  }

 private:
  uint32_t pop() {
    const auto number = numbers_.front();
    numbers_.pop_front();
    return number;
  }

  std::deque<uint32_t> numbers_;
};

std::vector<std::string> story_of(state_graph& graph, const std::deque<origin>& origins,
                                  origin last) {
  std::vector<uint32_t> steps{last.step};
  for (; last.from != 0; steps.push_back(last.step)) last = origins[last.from];
  std::vector<std::string> story;
  auto at = graph.first();
  for (const auto step : steps | std::views::reverse) {
    const auto& e = graph.edges_of(at)[step];
    story.emplace_back(graph.text_of(e));
    follow(e, state(at), at);
  }
  return story;
}

}  // namespace

search_result search(const setup& bounds, uint64_t max_states) {
  state_graph graph(bounds);
  state at = graph.first(), next;
  state_queue open;
  open.push(at);
  hash_set seen;
  seen.insert(graph.hash_of(at));
  std::deque<origin> origins(1);
  search_result result;
  for (uint32_t from = 0, level_end = 1; !open.empty() && seen.size() < max_states; ++from) {
    if (from == level_end) {
      ++result.depth;
      level_end = static_cast<uint32_t>(origins.size());
    }
    open.pop_into(at);
    const auto edges = graph.edges_of(at);
    for (const auto& e : edges) seen.prefetch(e.hash);
    for (uint32_t step = 0; step < edges.size(); ++step) {
      auto broken = edges[step].broken;
      if (seen.insert(edges[step].hash)) {
        follow(edges[step], at, next);
        origins.push_back({from, step});
        open.push(next);
        if (broken.empty()) broken = graph.broken_rule(next);
      }
      if (broken.empty()) continue;
      result.states = seen.size();
      result.broken = broken;
      result.story = story_of(graph, origins, {from, step});
      result.story.insert(result.story.begin(), bounds.first_steps.begin(),
                          bounds.first_steps.end());
      return result;
    }
  }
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
