#include "testing/explore/invariants.h"

#include <algorithm>
#include <functional>

namespace troupe::explore {
namespace {

bool logs_match(const entries& a, const entries& b) {
  const auto [in_a, in_b] = std::ranges::mismatch(a, b);
  const auto same_id = [](const entry& x, const entry& y) { return x.leader == y.leader; };
  return std::mismatch(in_a, a.end(), in_b, b.end(), std::not_fn(same_id)).first - in_a ==
         std::min(a.end() - in_a, b.end() - in_b);
}

std::string_view broken_at(const node& n, std::span<const message* const> history,
                           core::vote_mode mode) {
  const auto applied = static_cast<long>(n.committed().value);
  bool is_committed = applied <= 1;
  for (const auto* m : history) {
    if (const auto* e = std::get_if<was_elected>(m);
        e && n.leads() && core::exceeds({e->leader, true}, n.saved(), mode) && n.reads_by_lease())
      return "lease safety: a leader reads by its lease after another one was elected";
    const auto* c = std::get_if<was_committed>(m);
    if (!c) continue;
    if (n.leads() && core::may_follow(c->by, n.saved(), mode) && !is_prefix(c->log, n.log()))
      return "leader completeness: a leader lacks a committed entry";
    const auto same = std::ranges::mismatch(n.log(), c->log).in1 - n.log().begin();
    if (same < std::min(applied, std::ssize(c->log)))
      return "state machine safety: two nodes apply different entries at one index";
    is_committed |= same >= applied;
  }
  return is_committed ? "" : "state machine safety: a node applies an entry that is not committed";
}

}  // namespace

std::string_view broken_rule(std::span<const node* const> nodes,
                             std::span<const message* const> history, core::vote_mode mode) {
  for (size_t i = 0; i < nodes.size(); ++i) {
    for (size_t j = 0; j < i; ++j)
      if (!logs_match(nodes[i]->log(), nodes[j]->log()))
        return "log matching: two logs have an entry with one id, and differ up to it";
    if (const auto rule = broken_at(*nodes[i], history, mode); !rule.empty()) return rule;
  }
  return "";
}

std::string_view broken_by(const was_elected& now, const was_elected& earlier,
                           core::vote_mode mode) {
  const bool clash = mode == core::vote_mode::standard ? now.leader.in == earlier.leader.in
                                                       : now.leader == earlier.leader;
  return clash ? "election safety: two leaderships have one id" : "";
}

}  // namespace troupe::explore
