// Which replicas are wrong, judged by the digests of their states at one log entry.
#pragma once

#include <map>
#include <set>

#include "proto/ids.h"
#include "proto/state_digest.h"

namespace troupe::core {

struct digest_verdict {
  // The members with the digest of more than half of the voters, and those with another one. Both
  // are empty without such a majority. Weights do not count: they say nothing about who is right.
  std::set<node_id> majority, minority;
  bool disputed = false;  // digests differ, and no majority decides between them
};

digest_verdict compare(const std::map<node_id, state_digest>& digests,
                       const std::set<node_id>& voters);

}  // namespace troupe::core
