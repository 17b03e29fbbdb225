// Decides which replicas to move. Pure functions: no CAF, I/O, clock or randomness.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "proto/ids.h"

namespace troupe::planning {

using host_ids = std::set<node_id>;

// A host that is down for `replace_after` is dead.
enum class liveness : uint8_t { up, down, dead };

struct host_state {
  liveness life = liveness::up;
  std::string zone = {}, address = {};
  std::set<std::string> kinds = {};
  bool is_drained = false, is_full = false;
  bool is_resting = false;  // a move to it has just failed
  host_ids unreached = {};  // hosts that answer others, and not this one
};

struct group_state {
  std::string name, kind;
  size_t wanted_voters = 0;
  host_ids voters = {}, learners = {};
  // Members on hosts that are up, whose replicas do not run; and those that have not for long.
  host_ids failing = {}, lost = {};
  host_ids leftovers = {};  // hosts that have a replica, and are no members
  bool has_leader = true;
  bool is_changing = false;  // its membership is joint or not committed
  bool has_rival = false;    // a host has a replica of an unrelated group of this name
  host_ids vanished = {};    // those of `lost` that have no data any more
  // As in proto::ClusterMap::Group.
  uint64_t generation = 0;
  host_ids wished = {};
  bool is_pinned = false;
  node_id leader = {};
};

// The most urgent comes first. `renew` removes a voter whose data is gone, so that its host can get
// a new replica.
enum class move_reason : uint8_t { cleanup, renew, replace, grow, wish, drain, spread, balance };
// Whether the group has too few replicas until the move is done.
inline bool is_repair(move_reason why) {
  return why >= move_reason::renew && why <= move_reason::grow;
}
inline bool is_balancing(move_reason why) { return why >= move_reason::spread; }
const char* name_of(move_reason why);
const char* name_of(liveness life);

struct replica_move {
  std::string group;
  node_id from, to;  // as for group_admin::move
  move_reason why = move_reason::cleanup;
  host_ids voters = {};  // for which it was planned
};

struct cluster_state {
  std::map<node_id, host_state> hosts;  // with every member of a group
  std::vector<group_state> groups = {};
  std::map<std::string, replica_move> running = {};  // by group
  std::string first_group = {};  // the others depend on it, so it moves before them
};

struct plan {
  std::vector<replica_move> moves;  // at most one for each group, the most urgent first
  std::map<std::string, std::vector<std::string>> stuck;  // the groups, by the reason
  std::set<std::string> to_cancel;     // groups whose running move cannot end, or must give way
  std::set<std::string> ended_wishes;  // they are fulfilled, or a repair overrides them
};

// Only an operator's wish leaves a group with fewer voters that have data, and while nothing else
// changes, the moves end.
plan plan_moves(const cluster_state& cluster);
// Only the targets for the voters of one host, by group; 0 if no host can take the replica.
std::map<std::string, node_id> plan_drain(const cluster_state& cluster, node_id from);

// The hosts for a new group, in different zones if possible. All who have the same hosts and `seed`
// choose the same.
host_ids choose_founders(const std::map<node_id, host_state>& hosts, size_t count, uint64_t seed);

}  // namespace troupe::planning
