#include "testing/explore/state_graph.h"

#include <algorithm>
#include <bit>
#include <utility>

#include "absl/container/inlined_vector.h"
#include "proto/check.h"
#include "testing/explore/invariants.h"

namespace troupe::explore {
namespace {

message_set only(size_t position) { return message_set{1} << position; }

template <class Function>
void for_each_in(message_set set, Function visit) {
  for (; set != 0; set &= set - 1) visit(static_cast<size_t>(std::countr_zero(set)));
}

void operator+=(hash_block& sums, const hash_block& part) {
  for (size_t r = 0; r < sums.size(); ++r) sums[r] += part[r];
}

void operator-=(hash_block& sums, const hash_block& part) {
  for (size_t r = 0; r < sums.size(); ++r) sums[r] -= part[r];
}

// Whether `a` can do or prove all that `b` can. Both are appends, or both are commits.
bool includes(const message& a, const message& b, core::vote_mode mode) {
  if (const auto* x = std::get_if<appends>(&a)) {
    const auto& y = std::get<appends>(b);
    return x->leader == y.leader && x->committed >= y.committed && x->sent >= y.sent &&
           is_prefix(y.log, x->log);
  }
  const auto& x = std::get<was_committed>(a);
  const auto& y = std::get<was_committed>(b);
  return is_prefix(y.log, x.log) && core::may_follow(x.by, y.by, mode);
}

}  // namespace

void follow(const edge& e, const state& from, state& to) {
  to.nodes = e.nodes;
  to.network.clear();
  for_each_in((only(from.network.size()) - 1) & ~e.dropped,
              [&](size_t at) { to.network.push_back(from.network[at]); });
  for (size_t i = 0; i < e.added_count; ++i) to.network.push_back(e.added[i]);
}

state_graph::state_graph(setup bounds) : setup_(std::move(bounds)), catalog_(setup_) {
  TROUPE_CHECK(setup_.nodes <= max_nodes, "a state has room for all nodes");
}

state state_graph::first() {
  state s;
  const entry founding{{},
                       std::make_shared<core::membership>(setup_.membership_with(setup_.quorum))};
  for (size_t i = 0; i < setup_.nodes; ++i)
    s.nodes[i] = catalog_.number_of(node(setup_, node_id(i + 1), founding));
  for (const auto& text : setup_.first_steps) {
    const auto edges = edges_of(s);
    const auto taken = std::ranges::find(
        edges, text, [this](const edge& e) { return catalog_.text_of_move(e.move); });
    TROUPE_CHECK(taken != edges.end(), "each of the first steps is possible");
    follow(*taken, state(s), s);
  }
  return s;
}

// -- the edges ------------------------------------------------------------------------------------

std::span<const edge> state_graph::edges_of(const state& s) {
  edges_.clear();
  const auto from = examine(s);
  for (size_t i = 0; i < setup_.nodes; ++i) {
    // A move of this node can end only those messages that the others are done with.
    auto suspects = from.all;
    for (size_t other = 0; other < setup_.nodes; ++other)
      if (other != i) suspects &= from.done_at[other];
    add_moves(from, i, catalog_.own_moves(s.nodes[i]), suspects);
    for_each_in(from.moves_at[i], [&](size_t at) {
      add_moves(from, i, catalog_.reaction_to(s.network[at], s.nodes[i]), suspects);
    });
  }
  if (setup_.leases > 0) let_a_lease_pass(from);
  hash_edges(s);
  return edges_;
}

state_graph::source state_graph::examine(const state& s) {
  TROUPE_CHECK(s.network.size() < 64, "a message_set has a bit for each message");
  source from{s, only(s.network.size()) - 1};
  for (size_t at = 0; at < s.network.size(); ++at)
    from.by_kind[static_cast<size_t>(catalog_.kind_of(s.network[at]))] |= only(at);
  for (size_t i = 0; i < setup_.nodes; ++i) {
    from.is_damaged |= catalog_.is_damaged(s.nodes[i]);
    for (size_t at = 0; at < s.network.size(); ++at) {
      const auto r = catalog_.reaction_to(s.network[at], s.nodes[i]);
      from.done_at[i] |= message_set{r.is_done} << at;
      from.moves_at[i] |= message_set{r.count > 0} << at;
    }
  }
  return from;
}

void state_graph::add_moves(const source& from, size_t mover, reaction r, message_set suspects) {
  const auto before = from.at.nodes[mover];
  for (uint32_t number = r.first; number < r.first + r.count; ++number) {
    const auto m = catalog_.move_at(number);
    const bool damages = catalog_.is_damaged(m.next) != catalog_.is_damaged(before);
    if (damages && from.is_damaged) continue;
    const bool is_damaged = damages || from.is_damaged;
    auto& e = edges_.emplace_back();
    e.nodes = from.at.nodes;
    e.nodes[mover] = m.next;
    e.move = number;
    for (size_t i = 0; i < m.sent_count; ++i) send(from, m.sent[i], is_damaged, e);
    const auto kept = may_die(kind::vote_requests, is_damaged) ? 0 : from.of(kind::vote_requests);
    if (m.next != before)
      e.dropped |= done_at(m.next, from, suspects & ~kept);
    else if (e.added_count == 0 && e.dropped == 0)
      edges_.pop_back();
  }
}

void state_graph::let_a_lease_pass(const source& from) {
  edge e;
  std::array<move, max_nodes> moves;
  auto dead = from.all;
  if (!may_die(kind::vote_requests, from.is_damaged)) dead &= ~from.of(kind::vote_requests);
  for (size_t i = 0; i < setup_.nodes; ++i) {
    const auto r = catalog_.after_a_lease(from.at.nodes[i]);
    if (r.count == 0) return;
    e.move = r.first;
    moves[i] = catalog_.move_at(r.first);
    e.nodes[i] = moves[i].next;
    dead = done_at(e.nodes[i], from, dead);
  }
  e.dropped = dead;
  for (const auto& m : moves)
    if (m.sent_count > 0) send(from, m.sent[0], from.is_damaged, e);
  edges_.push_back(e);
}

// The network keeps no message twice, and none that all nodes are done with.
void state_graph::send(const source& from, uint32_t sent, bool is_damaged, edge& e) {
  const auto k = catalog_.kind_of(sent);
  const auto& network = from.at.network;
  if (k == kind::was_elected)
    for_each_in(from.of(k), [&](size_t at) {
      if (!e.broken.empty()) return;
      e.broken = broken_by(std::get<was_elected>(catalog_.message_at(sent)),
                           std::get<was_elected>(catalog_.message_at(network[at])), setup_.mode);
    });
  if (std::ranges::count(network, sent) > 0) return;
  if ((k == kind::appends || k == kind::was_committed) && !drop_included(from, sent, e)) return;
  bool is_dead = may_die(k, is_damaged);
  for (size_t i = 0; i < setup_.nodes; ++i)
    is_dead &= catalog_.reaction_to(sent, e.nodes[i]).is_done;
  e.added[e.added_count] = sent;
  e.added_count += is_dead ? 0 : 1;
}

// Drops the messages that `sent` includes. False, and drops nothing, if one of them includes it.
bool state_graph::drop_included(const source& from, uint32_t sent, edge& e) const {
  const auto& m = catalog_.message_at(sent);
  bool is_new = true;
  message_set included = 0;
  for_each_in(from.of(catalog_.kind_of(sent)), [&](size_t at) {
    const auto& other = catalog_.message_at(from.at.network[at]);
    is_new &= !includes(other, m, setup_.mode);
    if (includes(m, other, setup_.mode)) included |= only(at);
  });
  if (is_new) e.dropped |= included;
  return is_new;
}

// A node that is yet to be wiped may still grant a vote that all refuse now.
bool state_graph::may_die(kind k, bool is_damaged) const {
  return k != kind::vote_requests || setup_.damage != damage::wipe || is_damaged;
}

message_set state_graph::done_at(uint32_t node_number, const source& from, message_set among) {
  message_set done = 0;
  for_each_in(among, [&](size_t at) {
    done |= message_set{catalog_.reaction_to(from.at.network[at], node_number).is_done} << at;
  });
  return done;
}

// -- hashes and rules -----------------------------------------------------------------------------

// A sum does not depend on the order of its parts, and a part is easily taken out again.
hash_block state_graph::sums_of(const state& s, size_t block) const {
  hash_block sums = {};
  for (size_t i = 0; i < setup_.nodes; ++i) sums += catalog_.hashes_of_node(s.nodes[i], block);
  for (const auto m : s.network) sums += catalog_.hashes_of_message(m, block);
  return sums;
}

uint64_t state_graph::hash_of(const state& s) const {
  uint64_t least = UINT64_MAX;
  for (size_t block = 0; block < catalog_.blocks(); ++block)
    least = std::min(least, std::ranges::min(sums_of(s, block)));
  return least;
}

void state_graph::hash_edges(const state& from) {
  for (size_t block = 0; block < catalog_.blocks(); ++block) {
    auto of_network = sums_of(from, block);
    for (size_t i = 0; i < setup_.nodes; ++i)
      of_network -= catalog_.hashes_of_node(from.nodes[i], block);
    for (auto& e : edges_) {
      auto sums = of_network;
      for (size_t i = 0; i < setup_.nodes; ++i) sums += catalog_.hashes_of_node(e.nodes[i], block);
      for (size_t i = 0; i < e.added_count; ++i)
        sums += catalog_.hashes_of_message(e.added[i], block);
      for_each_in(e.dropped,
                  [&](size_t at) { sums -= catalog_.hashes_of_message(from.network[at], block); });
      for (const auto sum : sums) e.hash = std::min(e.hash, sum);
    }
  }
}

std::string_view state_graph::broken_rule(const state& s) const {
  std::array<const node*, max_nodes> nodes = {};
  for (size_t i = 0; i < setup_.nodes; ++i) nodes[i] = &catalog_.node_at(s.nodes[i]);
  absl::InlinedVector<const message*, 16> history;
  for (const auto m : s.network)
    if (is_history(catalog_.kind_of(m))) history.push_back(&catalog_.message_at(m));
  return explore::broken_rule(std::span(nodes).first(setup_.nodes), history, setup_.mode);
}

}  // namespace troupe::explore
