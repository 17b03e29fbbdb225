// The memberships in a log, as the log store finds them when it reads and writes.
#pragma once

#include <span>
#include <utility>
#include <vector>

#include "actors/core/membership.h"
#include "proto/batch.h"

namespace troupe {

class membership_log {
 public:
  using found = std::vector<std::pair<log_id, core::membership>>;

  // Oldest first; the last one is effective.
  const found& all() const { return all_; }
  // The checksum of the first membership's batch, which names the cluster; 0 when it is unknown.
  uint64_t cluster() const { return cluster_; }

  // The version of the effective membership.
  cluster_version version() const {
    return all_.empty() ? cluster_version::none : all_.back().second.version();
  }

  // Adds the memberships of batches that were read or appended. False when one cannot be decoded.
  bool note(std::span<const batch_ptr> batches);
  // The log was truncated.
  void truncate_after(log_index last);
  // The log was purged. Keeps the membership that was effective where the log begins now.
  void purge(log_index upto);
  // The log begins at `begins`, behind a snapshot of `cluster` with this membership. False when the
  // membership cannot be decoded.
  bool begin_behind(log_index begins, uint64_t cluster, const log_id& at,
                    std::string_view membership);
  void clear() { all_.clear(); }

 private:
  found all_;
  uint64_t cluster_ = 0;
};

}  // namespace troupe
