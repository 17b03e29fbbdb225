// Which founding id (membership.h) a leader writes into its memberships.
//
// A cluster's history must not contain two ids that a member can still see: a new member that
// replays the first would refuse a leader with the second. But a leader of 0.4.0 or earlier drops
// the id from each membership that it writes. So a leader keeps any id that it or a member knows,
// and takes a new one only if no member can have one: in a log that has only its first membership,
// or when all members have reported that they have none.
#pragma once

#include <optional>
#include <set>

#include "actors/core/membership.h"

namespace troupe::core {

class founding_choice {
 public:
  // `known` is the id in the leader's own log, or 0. `unused` is a random one.
  founding_choice(node_id self, founding_id known, founding_id unused)
      : self_(self), known_(known), unused_(unused) {}

  // `reported` as in append_reply. The member must have acknowledged an entry of this leader, which
  // proves that its log is of this cluster.
  void on_report(node_id from, std::optional<founding_id> reported);

  // The id for the membership that follows `current`, which is in the log at `at`. 0: none yet.
  founding_id choose(const membership& current, log_index at);

 private:
  node_id self_;
  founding_id known_, unused_;
  std::set<node_id> without_id_;
};

}  // namespace troupe::core
