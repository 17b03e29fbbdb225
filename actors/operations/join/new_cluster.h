// Where the log of a restored or recovered cluster begins. Indices serve as fencing tokens, so it
// begins above all that the old cluster reached, and any other cluster made from the same data.
//
// The data cannot tell how far those got, but the clock can: the new index is the number of
// microseconds since 1970, and the new term that of milliseconds. No cluster overtakes these unless
// it averages a million entries or a thousand elections a second over its whole life.
#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "proto/cluster_version.h"
#include "proto/ids.h"
#include "storage/offline/refound.h"

namespace troupe {

// Above `last`, the end of the old data, and `after`, which the operator gave or is 0. Well below
// 2^53, so that tokens fit a double. kFailedPrecondition when the clock is evidently wrong and
// there is no `after`; kInvalidArgument when that is too large.
absl::StatusOr<log_index> index_for_new_cluster(log_index last, log_index after, absl::Time now);
// The least term of a cluster that begins at that index.
constexpr term term_for_new_cluster(log_index begin) { return term(begin.value / 1000); }

// The new cluster has this node as its only member. `incarnation` is that of its new data
// directory; it makes the first batch, and so the cluster's id, unique. Its log begins after
// `seed_end`, in a term above `last_term` and all others of the old cluster. It keeps the old
// cluster's `version`, whose formats the data may have.
storage::refounding plan_new_cluster(node_id id, const std::string& address, term last_term,
                                     log_index seed_end, uint64_t incarnation,
                                     cluster_version version);
// The same for the backup in `file`. Errors as of index_for_new_cluster.
absl::StatusOr<storage::refounding> plan_restore(node_id id, const std::string& address,
                                                 const storage::snapshot_meta& backup,
                                                 const std::string& file, log_index after,
                                                 uint64_t incarnation);

}  // namespace troupe
