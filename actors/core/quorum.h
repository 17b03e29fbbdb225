// Which sets of voters may elect and which may commit: a tree of weighted children with two
// thresholds for each group (Flexible Paxos, arXiv 1608.06696; hierarchical as in FlexiRaft).
//
// A satisfied child counts with its weight. A voter is satisfied when it is in the set, a group
// when the weights of its satisfied children reach the threshold. A majority is one such tree;
// weighted, zone and separate read/write quorums are others.
#pragma once

#include <cstddef>
#include <cstdint>
#include <ostream>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include <absl/functional/function_ref.h>
#include <absl/status/status.h>

#include "../../proto/ids.h"
#include "vote_order.h"

namespace troupe::core {

// Elections need a read quorum. Commits need a write quorum, and so does the confirmation of reads
// and leases.
enum class quorum_kind { read, write };

class quorum {
 public:
  struct child;

  // Bounds of a well-formed tree, so that no sum overflows and no recursion is deep.
  static constexpr size_t max_depth = 8;       // nested groups, the outermost one included
  static constexpr size_t max_children = 255;  // voters and groups in the whole tree
  static constexpr uint64_t max_weight = 1000;
  static constexpr size_t max_name = 32;  // bytes

  quorum() = default;
  // The constructor does not check its arguments; see check().
  quorum(std::vector<child> children, uint64_t read_threshold, uint64_t write_threshold);

  // More than half of `voters`, each with weight 1, elects and commits.
  static quorum majority(const std::set<node_id>& voters);

  // True when the nodes that are `present` form a quorum. A group without children, or with a
  // threshold of 0, is never satisfied: an unchecked tree fails closed.
  bool satisfied(quorum_kind kind, absl::FunctionRef<bool(node_id)> present) const;

  // The greatest v such that the nodes with a value ≥ v form a quorum; 0 when there is no quorum at
  // all. This is the commit rule (thesis 3.5.1 with any quorum) and the clock of a lease. It runs
  // for every acknowledgement, so it does not allocate for groups of up to 16 children.
  uint64_t held_by(quorum_kind kind, absl::FunctionRef<uint64_t(node_id)> value) const;

  std::set<node_id> voters() const;
  bool contains(node_id id) const;

  // Ok when the tree is well-formed: it is within the bounds above, no group is empty, all node ids
  // and weights are ≥ 1, each threshold is from 1 to the weight of its group, no voter occurs
  // twice, and names are legal. Else kInvalidArgument with the reason.
  absl::Status check_form() const;

  // Ok when the tree is well-formed, every read quorum meets every write quorum and, in standard
  // mode, read quorums meet each other. The check is exact: kInvalidArgument names two quorums that
  // share no voter, see disjoint.h.
  absl::Status check(vote_mode mode) const;

  const std::vector<child>& children() const { return children_; }
  uint64_t read_threshold() const { return read_threshold_; }
  uint64_t write_threshold() const { return write_threshold_; }

  uint64_t threshold(quorum_kind kind) const {
    return kind == quorum_kind::read ? read_threshold_ : write_threshold_;
  }

  bool operator==(const quorum& other) const;

 private:
  std::vector<child> children_;
  uint64_t read_threshold_ = 0;
  uint64_t write_threshold_ = 0;
};

struct quorum::child {
  uint64_t weight = 1;
  std::variant<node_id, quorum> kind;
  std::string name = {};  // a label, for instance of a zone, or empty

  bool operator==(const child&) const = default;
};

// The canonical text, see quorum_text.h.
std::ostream& operator<<(std::ostream& out, const quorum& q);

}  // namespace troupe::core
