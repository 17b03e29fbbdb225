// Gives numbers to the nodes and messages of an exploration, and remembers what each node does.
//
// Many states share each node and each message, so the real core runs only once for each pair.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <string>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "testing/explore/node.h"

namespace troupe::explore {

// A step of one node, in numbers.
struct move {
  uint32_t next = 0;
  std::array<uint32_t, 3> sent = {};  // none of them includes another
  uint8_t sent_count = 0;

  bool operator==(const move&) const = default;
};

// What a node can do upon one input: `count` moves, with the numbers from `first` on.
struct reaction {
  uint32_t first = 0;
  uint16_t count = 0;
  bool is_done = false;  // the message can have no further effect at this node
  bool is_known = false;
};

// The hashes of a node or message under six renamings. With a fixed size, they add up in registers.
using hash_block = std::array<uint64_t, 6>;

class catalog {
 public:
  // `bounds` outlives it.
  explicit catalog(const setup& bounds);

  uint32_t number_of(const node& n);
  const node& node_at(uint32_t n) const { return nodes_[n]; }
  const message& message_at(uint32_t m) const { return messages_[m]; }
  kind kind_of(uint32_t m) const { return kinds_[m]; }
  move move_at(uint32_t number) const { return moves_[number]; }
  const std::string& text_of_move(uint32_t number) const { return texts_[number]; }
  bool is_damaged(uint32_t n) const { return summaries_[n].is_damaged; }

  reaction own_moves(uint32_t n);
  reaction after_a_lease(uint32_t n);
  reaction reaction_to(uint32_t m, uint32_t n) {
    const auto& known = summaries_[n].to_message;
    return m < known.size() && known[m].is_known ? known[m] : deliver(m, n);
  }

  // There is a hash for each renaming of the nodes that changes no rule.
  size_t blocks() const { return blocks_; }
  const hash_block& hashes_of_node(uint32_t n, size_t block) const {
    return node_hashes_[n * blocks_ + block];
  }
  const hash_block& hashes_of_message(uint32_t m, size_t block) const {
    return message_hashes_[m * blocks_ + block];
  }

 private:
  // Apart from the large node, so that many of these fit into the processor's cache.
  struct summary {
    bool is_damaged = false;
    reaction own = {}, to_lease = {};
    std::vector<reaction> to_message = {};
  };

  uint32_t number_of(const message& m);
  reaction record(uint32_t from, std::vector<step> steps);
  reaction deliver(uint32_t m, uint32_t n);

  std::vector<renaming> renamings_;
  size_t blocks_;
  absl::flat_hash_map<uint64_t, uint32_t> node_numbers_, message_numbers_;
  std::deque<node> nodes_;
  std::vector<summary> summaries_;
  std::vector<message> messages_;
  std::vector<kind> kinds_;
  std::vector<hash_block> node_hashes_, message_hashes_;
  std::vector<move> moves_;
  std::deque<std::string> texts_;
};

}  // namespace troupe::explore
