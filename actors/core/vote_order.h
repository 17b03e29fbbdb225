// The order of votes: which vote a node may promise next.
#pragma once

#include <compare>

#include "../../proto/ids.h"

namespace troupe::core {

enum class vote_mode {
  // Leader ids are ordered by (term, node). Within one term a greater node id may supersede a vote
  // that is not committed, so fewer elections split (openraft's leader_id_adv).
  advanced,
  // A term has one leader, as in the Raft paper: votes of one term for different nodes do not
  // compare, unless exactly one of them is committed.
  standard,
};

// The greatest term that a node accepts. A peer may send any number, and a node that adopted a
// greater one would bring the next candidates to where terms wrap around.
constexpr term last_term(uint64_t{1} << 63);

// False for a vote that no node can ask for: one without a term or a node, or beyond last_term.
bool plausible(const vote& v);

std::partial_ordering compare(const vote& a, const vote& b, vote_mode mode);

// True when a node that saved `mine` may follow `offered`: offered ≥ mine.
bool may_follow(const vote& mine, const vote& offered, vote_mode mode);

// True when `a` is strictly greater.
bool exceeds(const vote& a, const vote& b, vote_mode mode);

}  // namespace troupe::core
