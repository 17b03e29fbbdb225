// The orders of operators: changes of the membership, of its quorums, and of the leader. Most
// orders fit what an operator believes of the cluster, which may be out of date.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <vector>

#include "actors/protocol/messages/messages.h"
#include "testing/simulator/cluster/dice.h"
#include "testing/simulator/cluster/network.h"

namespace troupe::sim {

// What an operator believes.
struct outlook {
  core::vote_mode mode = core::vote_mode::advanced;
  std::vector<node_id> present;  // nodes that could take part
  core::membership members;
  log_id members_at;
  leader_id leader;
  std::set<node_id> lost;    // members that came back with another disk
  std::set<node_id> astray;  // members that moved before they knew of the cluster
  std::function<std::string(node_id)> address = address_of;
};

struct order {
  admin_command command;
  bool senseless = false;  // must be refused in any state of the cluster
};

// A tree over these voters, at least one: a majority, weights, different thresholds for reads and
// writes, zones, or random thresholds. Not all trees pass quorum::check.
core::quorum any_quorum(dice& chance, const std::vector<node_id>& voters);
// One to seven of the present nodes.
std::vector<node_id> any_voters(dice& chance, const std::vector<node_id>& present);

order any_order(dice& chance, const outlook& o);
// An order that removes members which lost their disk, or says where others are; nullopt when there
// are none.
std::optional<order> repair(const outlook& o);

std::string describe(const order& o);

}  // namespace troupe::sim
