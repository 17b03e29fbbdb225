// When a node may campaign, lead without an election, or stop its election timer.
#pragma once

#include "actors/core/acceptor.h"
#include "actors/core/roster.h"

namespace troupe::core {

// The node has all that it acknowledged, and the cluster knows its data directory as a voter's.
bool may_campaign(const acceptor& voter, const roster& memberships);

// Whether a leader that has restarted may lead on under the same vote. Only a node that was the
// only member during all of its leadership may. Entries that it wrote and did not flush are gone,
// but other members may have them. It would write others in their place, and one log id would name
// two entries. (The first other member is sent nothing until the entry that adds it is durable.)
bool may_resume_leading(const acceptor& voter, const roster& memberships);

// Whether the node campaigns on this request (thesis 3.10). Only the leader that it follows can
// ask: the request of an earlier one comes too late. The node must have that leader's whole log.
//
// A node without a state takes over only from a leader that has none either, and whose log begins
// later. Neither has a snapshot to send, so the longer log may be the only way to bring a node that
// has a state up to date.
bool accepts_transfer(const transfer_request& request, const acceptor& voter,
                      const roster& memberships, bool has_state);

// Whether a follower that has accepted this request may sleep (sleep.h). It must know that the
// leader's whole log is committed, since no further request will tell it.
bool agrees_to_sleep(const append_request& request, const acceptor& voter);

}  // namespace troupe::core
