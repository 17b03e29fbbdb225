// Why the acceptor refuses a request.
#pragma once

#include <cstdint>
#include <ostream>

namespace troupe::core {

enum class refusal_reason : uint8_t {
  misaddressed,
  another_cluster,
  another_founding,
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
  using enum refusal_reason;
  switch (why) {
    case misaddressed:
      return "it is addressed to another node";
    case another_cluster:
      return "it belongs to another cluster";
    case another_founding:
      return "it belongs to another cluster that was set up with the same addresses";
    case from_self:
      return "it claims to come from ourselves";
    case lower_vote:
      return "we promised a greater vote";
    case committed_vote:
      return "a vote that is asked for is not committed";
    case roll_call:
      return "it only calls the roll";
    case implausible_vote:
      return "no node asks for such a vote";
    case vote_for_another:
      return "it is for somebody else";
    case leading:
      return "we lead";
    case leader_alive:
      return "the leader is alive";
    case log_behind:
      return "its log is behind";
    case candidate_replaced:
      return "it came back with another data directory";
    case newcomer:
      return "our own data directory is not known yet";
    case own_candidacy:
      return "our own is greater";
    case not_a_leader:
      return "its vote is not a leader's";
    case gap:
      return "its batches leave a gap";
    case leaders_out_of_order:
      return "its leaders are not in order";
    case replaced:
      return "the cluster knows this node with another data directory";
    case previous_missing:
      return "its previous entry is not in our log";
    case no_room:
      return "the disk is full";
    case contradicts_commit:
      return "it contradicts a committed entry";
    case impossible_snapshot:
      return "it ends with no entry that its sender can have";
    case nothing_new:
      return "nothing new is in it";
  }
  return "unknown";
}

inline std::ostream& operator<<(std::ostream& out, refusal_reason why) {
  return out << to_string(why);
}

}  // namespace troupe::core
