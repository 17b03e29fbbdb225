// What the entries of a replicated actor need for releases before 0.6.0, which do not know the
// cluster version. Any later version keeps those releases out, so this file does not grow.
#pragma once

#include <cstdint>
#include <variant>

#include "actors/replicated/types/own_request.h"
#include "proto/cluster_version.h"

namespace troupe::released {

// These releases skip an unknown entry with the hash 0, and exit at a hash that they do not know.
// So the hash of an entry for the library tells which version it needs.
constexpr type_hash hash_of_version(cluster_version needed) {
  if (needed >= cluster_version::lives) return 3;
  return needed >= cluster_version::envelopes ? 2 : 0;
}

constexpr cluster_version version_of_hash(type_hash hash) {
  if (hash == 3) return cluster_version::lives;
  return hash == 2 ? cluster_version::envelopes : cluster_version::none;
}

// Release 0.3.0 takes any query that it does not know for one about the outputs after an id. With
// the highest id it returns none. These two queries are sent before a cluster's release is known.
constexpr uint64_t unused_field(const own_request::any& request) {
  const bool may_reach_any_release = std::holds_alternative<own_request::description>(request) ||
                                     std::holds_alternative<own_request::requirements>(request);
  return may_reach_any_release ? UINT64_MAX : 0;
}

// Completes the sentence "node 2 runs a release of Troupe", for a member that lacks this version.
constexpr const char* words_for_lacking(cluster_version needed) {
  return needed == cluster_version::envelopes ? "without calls" : "before 0.5.0";
}

}  // namespace troupe::released
