// How long an election takes in this cluster, with the disks and links that it has. Each voter
// makes its vote durable before it answers, and the candidate saves its own last.
//
// Of each voter's last two times the shorter one counts, so one late answer changes nothing. After
// a minute they say nothing any more.
#pragma once

#include <map>

#include "actors/core/membership.h"

namespace troupe::core {

class vote_times {
 public:
  // It took `voter` so long to make something durable, until this node knew.
  void note(node_id voter, duration took, instant now);
  // `voter` does not answer any more, so no election can count on it.
  void forget(node_id voter) { took_.erase(voter); }

  // 0 when it is not known.
  duration of(node_id voter, instant now) const;
  // Within this time an election quorum with `self` saves its votes, as far as is known.
  duration election(const membership& members, node_id self, instant now) const;

 private:
  struct last_two {
    duration newest{0}, before{0};
    instant at;
  };
  bool known(node_id voter, instant now) const;

  std::map<node_id, last_two> took_;
};

}  // namespace troupe::core
