// Why the acceptor refuses a request.
#pragma once

#include <cstdint>
#include <iterator>
#include <ostream>

namespace troupe::core {

enum class refusal_reason : uint8_t {
  misaddressed,
  another_cluster,
  from_self,
  lower_vote,
  committed_vote,
  roll_call,
  implausible_vote,
  vote_for_another,
  leading,
  leader_alive,
  log_behind,
  candidate_replaced,
  newcomer,
  own_candidacy,
  not_a_leader,
  gap,
  leaders_out_of_order,
  replaced,
  previous_missing,
  no_room,
  contradicts_commit,
  impossible_snapshot,
  nothing_new,
};

constexpr const char* to_string(refusal_reason why) {
  constexpr const char* texts[] = {
      "it is addressed to another node",
      "it belongs to another cluster",
      "it claims to come from ourselves",
      "we promised a greater vote",
      "a vote that is asked for is not committed",
      "it only calls the roll",
      "no node asks for such a vote",
      "it is for somebody else",
      "we lead",
      "the leader is alive",
      "its log is behind",
      "it came back with another data directory",
      "our own data directory is not known yet",
      "our own is greater",
      "its vote is not a leader's",
      "its batches leave a gap",
      "its leaders are not in order",
      "the cluster knows this node with another data directory",
      "its previous entry is not in our log",
      "the disk is full",
      "it contradicts a committed entry",
      "it ends with no entry that its sender can have",
      "nothing new is in it",
  };
  static_assert(std::size(texts) == static_cast<size_t>(refusal_reason::nothing_new) + 1);
  return texts[static_cast<size_t>(why)];
}

inline std::ostream& operator<<(std::ostream& out, refusal_reason why) {
  return out << to_string(why);
}

}  // namespace troupe::core
