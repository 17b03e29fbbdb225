// Whether a node could win an election: it asks with a roll call, before its election timer ends.
//
// The node asks all other voters, without any effect on them, and counts those that answer that
// they are without a leader. It campaigns only when they and itself are an election quorum. Fewer
// voters could not elect it, but would promise it their votes. Then nodes that were cut off
// together would come back with promises that their leader has to exceed, in a new term.
//
// This is no pre-vote. No voter judges whether it would grant a vote, and the roll call is over
// before the election begins, so an election takes one round trip, as without it. A roll call only
// changes *when* a node campaigns, so it cannot harm safety. It cannot harm liveness either: voters
// that are not counted would not receive a vote request, or would refuse it.
//
// A voter that never campaigns calls the roll before it gives its log away. It counts only the
// voters whose logs are no more recent than its own.
#pragma once

#include <map>
#include <vector>

#include "actors/core/membership.h"
#include "actors/core/messages.h"
#include "actors/core/timing.h"

namespace troupe::core {

// The requests of a roll call to all other voters. They have no effect there. `last` and `cluster`
// are those of this node.
std::vector<vote_request> roll(const membership& members, node_id self, const log_id& last = {},
                               uint64_t cluster = 0);

class roll_call {
 public:
  explicit roll_call(const timing& t);

  // The requests of a roll call were sent.
  void on_called(instant now) { called_ = now; }
  // A voter replied to a roll call or to a candidacy of this node.
  void on_reply(const vote_reply& reply, instant now);

  // What a node that may campaign at `due` should do now, and when to look again.
  enum class action { wait, call, stand };
  action look(const membership& members, node_id self, instant due, instant now) const;
  instant next(const membership& members, node_id self, instant due, instant now) const;

  // Whether `self` and the voters whose answers still count at `then` can elect `self`.
  bool quorate(const membership& members, node_id self, instant then) const;

 private:
  // How long an answer counts. The first roll call begins half of that before `due`, and each
  // further one half of that after the last.
  duration lately_;
  instant called_ = instant::min();
  std::map<node_id, instant> answered_;  // when each voter answered that it is without a leader
};

}  // namespace troupe::core
