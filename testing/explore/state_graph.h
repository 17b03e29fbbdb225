// The states of a cluster, and the steps between them.
//
// Many states share each node and each message. So these get numbers, the real core runs only once
// for each pair of them, and a state is a short list of numbers.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "absl/container/inlined_vector.h"
#include "absl/functional/function_ref.h"
#include "testing/explore/node.h"

namespace troupe::explore {

class state_graph {
 public:
  // The numbers of the nodes, then the sorted ones of the messages.
  using state = absl::InlinedVector<uint32_t, 16>;
  // `broken`: the rule that the step itself breaks, if any.
  using visitor =
      absl::FunctionRef<void(const state& next, std::string_view text, std::string_view broken)>;

  explicit state_graph(setup bounds);
  state_graph(const state_graph&) = delete;
  state_graph& operator=(const state_graph&) = delete;

  state first();
  // Always in the same order.
  void for_each_step(const state& from, visitor visit);
  // Equal for states that differ only in the ids of the nodes, where those do not matter.
  uint64_t hash_of(const state& s) const;
  std::string_view broken_rule(const state& s) const;

 private:
  struct move {
    uint32_t next = 0;
    std::vector<uint32_t> sent;
    std::string text;
  };
  struct reaction {
    std::vector<move> moves;
    bool is_done = false;  // the message can have no further effect at this node
  };
  template <class T>
  struct numbered {
    T value;
    std::vector<uint64_t> hashes;  // for each renaming
  };
  struct known_node : numbered<node> {
    std::optional<std::vector<move>> own_moves = {};
    absl::flat_hash_map<uint32_t, const reaction*> reactions = {};
  };

  uint32_t number_of(const node& n);
  uint32_t number_of(const message& m);
  std::vector<move> moves_of(uint32_t from, std::vector<step> steps);
  const reaction& reaction_to(uint32_t message_number, uint32_t node_number);
  std::string_view send(const move& m, state& s) const;
  void drop_dead_messages(state& s);
  void let_a_lease_pass(const state& from, visitor visit);
  bool is_damaged(const state& s) const;

  const setup setup_;
  const std::vector<renaming> renamings_;
  std::deque<known_node> nodes_;
  std::deque<numbered<message>> messages_;
  std::deque<reaction> reactions_;
  absl::flat_hash_map<uint64_t, uint32_t> node_numbers_, message_numbers_;
  absl::flat_hash_map<uint32_t, std::optional<move>> later_;
};

}  // namespace troupe::explore
