// The states of a cluster, and the steps between them.
//
// Most steps lead to a state that is already known. So an edge has only what its step changes, and
// the hash of the result. The next state is made on demand.
#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "testing/explore/catalog.h"

namespace troupe::explore {

constexpr size_t max_nodes = 4;

// In the numbers of the catalog.
struct state {
  std::array<uint32_t, max_nodes> nodes = {};
  std::vector<uint32_t> network;  // in no order
};

// A bit for each position in the network of a state.
using message_set = uint64_t;

struct edge {
  std::array<uint32_t, max_nodes> nodes = {};
  std::array<uint32_t, max_nodes> added = {};
  uint32_t added_count = 0;
  uint32_t move = 0;  // for its text
  message_set dropped = 0;
  // Equal for states that differ only in the ids of the nodes, where those do not matter.
  uint64_t hash = UINT64_MAX;
  std::string_view broken = {};  // the rule that the step itself breaks, if any
};

// Makes `to` the state at the end of an edge of `from`.
void follow(const edge& e, const state& from, state& to);

class state_graph {
 public:
  explicit state_graph(setup bounds);
  state_graph(const state_graph&) = delete;
  state_graph& operator=(const state_graph&) = delete;

  // Where the first steps of the setup lead.
  state first();
  // Always in the same order. They are valid until the next call.
  std::span<const edge> edges_of(const state& s);
  std::string_view text_of(const edge& e) const { return catalog_.text_of_move(e.move); }
  uint64_t hash_of(const state& s) const;
  std::string_view broken_rule(const state& s) const;

 private:
  // What all edges of one state need to know of it.
  struct source {
    const state& at;
    message_set all = 0;
    bool is_damaged = false;
    std::array<message_set, std::variant_size_v<message>> by_kind = {};
    std::array<message_set, max_nodes> done_at = {}, moves_at = {};

    message_set of(kind k) const { return by_kind[static_cast<size_t>(k)]; }
  };

  source examine(const state& s);
  void add_moves(const source& from, size_t mover, reaction r, message_set suspects);
  void let_a_lease_pass(const source& from);
  void send(const source& from, uint32_t sent, bool is_damaged, edge& e);
  bool drop_included(const source& from, uint32_t sent, edge& e) const;
  bool may_die(kind k, bool is_damaged) const;
  message_set done_at(uint32_t node_number, const source& from, message_set among);
  hash_block sums_of(const state& s, size_t block) const;
  void hash_edges(const state& from);

  const setup setup_;
  catalog catalog_;
  std::vector<edge> edges_;
};

}  // namespace troupe::explore
