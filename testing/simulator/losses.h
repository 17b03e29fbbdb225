// Which disks a cluster can lose. The simulation takes disks away by these rules, so all promises
// must still hold.
#pragma once

#include <set>
#include <vector>

#include "testing/simulator/cluster/cluster.h"
#include "testing/simulator/cluster/judge.h"

namespace troupe::sim {

// Memberships that may be effective: the last committed one, all later ones in any log, and those
// of the leaders.
std::vector<core::membership> in_force(const cluster& c, const world& w);

// Members and future members whose disk is not the one that the cluster knows.
std::set<node_id> lost_members(const world& w, const core::membership& m);

// Members that nobody finds, and that cannot tell where they are: they know of no cluster yet, the
// cluster does not know their disk, or all members that they know have moved.
std::set<node_id> astray_members(const cluster& c, const world& w, const core::membership& m);

// Whether the cluster survives the loss of this node's disk as it survives the node's death.
// Without this node and all that were lost before, the others must be a quorum of every membership
// that may be effective, must find each other, and must know which disk the node had. In the first
// moments of a cluster they do not know that yet, so a node that forgot everything looks like a new
// one.
bool can_lose(const cluster& c, const world& w, node_id id);

// Whether the node may come back at another address: the cluster could lose it, and every node will
// still know somebody to tell where it is.
bool can_move(const cluster& c, const world& w, node_id id);

// Whether this batch may become corrupt on that disk: another disk has it too, and the node knows
// which nodes to ask.
bool can_spoil(const world& w, node_id id, const batch& b);

// Whether this node's snapshot may become corrupt: another member can provide the state up to the
// start of its log.
bool can_spoil_state(const world& w, node_id id);

// False when a membership came to need a node at the moment when it lost its disk or moved, or
// needs one that cannot tell where its log ended, and no other quorum with any log is left. Then no
// leader can be elected, and none should be. The disk of `without` counts as lost, also as the
// source of a repair.
bool can_recover(const cluster& c, const world& w, node_id without = {});

}  // namespace troupe::sim
