#include "testing/explore/state_graph.h"

#include <algorithm>
#include <numeric>
#include <span>
#include <utility>

#include "testing/explore/invariants.h"

namespace troupe::explore {
namespace {

// The identity comes first. In the advanced mode, the ids decide between the votes of one term.
std::vector<renaming> renamings_for(const setup& s) {
  renaming ids(s.nodes + 1);
  std::iota(ids.begin(), ids.end(), 0);
  if (!s.uses_symmetry || s.mode == core::vote_mode::advanced) return {ids};
  const auto keeps = [&](const std::string& voters) {
    const auto members = s.membership_with(voters);
    for (uint64_t set = 0; set < 1U << s.nodes; ++set) {
      const auto in = [&](node_id id) { return (set >> (id.value - 1) & 1) != 0; };
      const auto renamed_in = [&](node_id id) { return in(node_id(ids[id.value])); };
      for (const auto kind : {core::quorum_kind::read, core::quorum_kind::write})
        if (members.satisfied(kind, in) != members.satisfied(kind, renamed_in)) return false;
    }
    return true;
  };
  std::vector<renaming> all;
  do {
    const auto campaigns = [&](uint64_t id) { return id <= s.candidates; };
    if (std::ranges::is_partitioned(ids, campaigns) && keeps(s.quorum) &&
        (s.goal.empty() || keeps(s.goal)))
      all.push_back(ids);
  } while (std::next_permutation(ids.begin() + 1, ids.end()));
  return all;
}

template <class Add>
std::vector<uint64_t> hashes_for(std::span<const renaming> renamings, Add add) {
  std::vector<uint64_t> hashes;
  for (const auto& ids : renamings) {
    fingerprint f(ids);
    add(f);
    hashes.push_back(f.value());
  }
  return hashes;
}

// Whether `a` can do or prove all that `b` can.
bool includes(const message& a, const message& b, core::vote_mode mode) {
  if (a.index() != b.index()) return false;
  if (const auto* x = std::get_if<appends>(&a)) {
    const auto& y = std::get<appends>(b);
    return x->leader == y.leader && is_prefix(y.log, x->log) && x->committed >= y.committed &&
           x->sent >= y.sent;
  }
  if (const auto* x = std::get_if<was_committed>(&a)) {
    const auto& y = std::get<was_committed>(b);
    return core::may_follow(x->by, y.by, mode) && is_prefix(y.log, x->log);
  }
  return &a == &b;
}

}  // namespace

state_graph::state_graph(setup bounds)
    : setup_(std::move(bounds)), renamings_(renamings_for(setup_)) {}

state_graph::state state_graph::first() {
  state s;
  for (uint64_t id = 1; id <= setup_.nodes; ++id) s.push_back(number_of(node(setup_, node_id(id))));
  return s;
}

uint32_t state_graph::number_of(const node& n) {
  const auto add = [&](fingerprint& f) { n.add_to(f); };
  const auto own = hashes_for(std::span(renamings_).first(1), add).front();
  const auto [known, is_new] = node_numbers_.emplace(own, nodes_.size());
  if (is_new) nodes_.push_back({{n, hashes_for(renamings_, add)}});
  return known->second;
}

uint32_t state_graph::number_of(const message& m) {
  auto hashes = hashes_for(renamings_, [&](fingerprint& f) { f.add(UINT64_MAX, m); });
  const auto [known, is_new] = message_numbers_.emplace(hashes.front(), messages_.size());
  if (is_new) messages_.push_back({m, std::move(hashes)});
  return known->second;
}

// Without those that change nothing, or the same as another one.
std::vector<state_graph::move> state_graph::moves_of(uint32_t from, std::vector<step> steps) {
  std::vector<move> moves;
  for (auto& s : steps) {
    move m{number_of(s.next), {}, std::move(s.text)};
    for (const auto& sent : s.sent) m.sent.push_back(number_of(sent));
    const auto is_same = [&](const move& o) { return o.next == m.next && o.sent == m.sent; };
    if ((m.next != from || !m.sent.empty()) && std::ranges::none_of(moves, is_same))
      moves.push_back(std::move(m));
  }
  return moves;
}

// An answer is for one candidacy or leadership. If it changes nothing there now, it never will.
const state_graph::reaction& state_graph::reaction_to(uint32_t message_number,
                                                      uint32_t node_number) {
  auto& known = nodes_[node_number];
  auto& found = known.reactions[message_number];
  if (found != nullptr) return *found;
  const auto& m = messages_[message_number].value;
  reaction r{moves_of(node_number, known.value.steps_for(m))};
  if (std::holds_alternative<vote_answer>(m) || std::holds_alternative<acknowledgement>(m))
    r.is_done = r.moves.empty();
  else if (!std::holds_alternative<was_elected>(m) && !std::holds_alternative<was_committed>(m))
    r.is_done = known.value.refuses_for_good(m);
  return *(found = &reactions_.emplace_back(std::move(r)));
}

std::string_view state_graph::send(const move& m, state& s) const {
  std::string_view broken;
  for (const auto number : m.sent) {
    const auto& sent = messages_[number].value;
    const auto network = [&] { return s.begin() + static_cast<long>(setup_.nodes); };
    if (const auto* now = std::get_if<was_elected>(&sent))
      for (auto it = network(); it != s.end() && broken.empty(); ++it)
        if (const auto* earlier = std::get_if<was_elected>(&messages_[*it].value))
          broken = broken_by(*now, *earlier, setup_.mode);
    const auto has_it = [&](uint32_t o) { return includes(messages_[o].value, sent, setup_.mode); };
    const auto is_less = [&](uint32_t o) {
      return includes(sent, messages_[o].value, setup_.mode);
    };
    if (std::any_of(network(), s.end(), has_it)) continue;
    s.erase(std::remove_if(network(), s.end(), is_less), s.end());
    s.insert(std::lower_bound(network(), s.end(), number), number);
  }
  return broken;
}

bool state_graph::is_damaged(const state& s) const {
  return std::ranges::any_of(std::span(s).first(setup_.nodes),
                             [this](uint32_t n) { return nodes_[n].value.is_damaged(); });
}

void state_graph::drop_dead_messages(state& s) {
  const auto all = std::span(s).first(setup_.nodes);
  const bool may_wipe = setup_.damage == damage::wipe && !is_damaged(s);
  const auto is_dead = [&](uint32_t m) {
    if (may_wipe && std::holds_alternative<vote_requests>(messages_[m].value)) return false;
    return std::ranges::all_of(all, [&](uint32_t n) { return reaction_to(m, n).is_done; });
  };
  s.erase(std::remove_if(s.begin() + std::ssize(all), s.end(), is_dead), s.end());
}

void state_graph::for_each_step(const state& from, visitor visit) {
  const bool was_damaged = is_damaged(from);
  for (size_t i = 0; i < setup_.nodes; ++i) {
    const auto take = [&](const std::vector<move>& moves) {
      for (const auto& m : moves) {
        if (was_damaged && nodes_[m.next].value.is_damaged() != nodes_[from[i]].value.is_damaged())
          continue;
        state next = from;
        next[i] = m.next;
        const auto broken = send(m, next);
        if (next == from) continue;
        drop_dead_messages(next);
        visit(next, m.text, broken);
      }
    };
    auto& known = nodes_[from[i]];
    if (!known.own_moves) known.own_moves = moves_of(from[i], known.value.own_steps());
    take(known.own_moves.value());
    for (const auto m : std::span(from).subspan(setup_.nodes)) take(reaction_to(m, from[i]).moves);
  }
  if (setup_.leases > 0) let_a_lease_pass(from, visit);
}

void state_graph::let_a_lease_pass(const state& from, visitor visit) {
  state next = from;
  for (size_t i = 0; i < setup_.nodes; ++i) {
    const auto [known, is_new] = later_.try_emplace(from[i]);
    if (auto s = is_new ? nodes_[from[i]].value.after_a_lease() : std::nullopt)
      known->second = moves_of(from[i], {*std::move(s)}).front();
    const auto& m = known->second;
    if (!m) return;
    next[i] = m->next;
    send(*m, next);
  }
  drop_dead_messages(next);
  visit(next, "a lease passes", "");
}

// A sum does not depend on the order of its parts.
uint64_t state_graph::hash_of(const state& s) const {
  absl::InlinedVector<uint64_t, 24> sums(renamings_.size());
  for (size_t i = 0; i < s.size(); ++i) {
    const auto& hashes = i < setup_.nodes ? nodes_[s[i]].hashes : messages_[s[i]].hashes;
    for (size_t r = 0; r < sums.size(); ++r) sums[r] += hashes[r];
  }
  return std::ranges::min(sums);
}

std::string_view state_graph::broken_rule(const state& s) const {
  absl::InlinedVector<const node*, 4> nodes;
  absl::InlinedVector<const message*, 16> network;
  for (size_t i = 0; i < s.size(); ++i)
    i < setup_.nodes ? nodes.push_back(&nodes_[s[i]].value)
                     : network.push_back(&messages_[s[i]].value);
  return explore::broken_rule(nodes, network, setup_.mode);
}

}  // namespace troupe::explore
