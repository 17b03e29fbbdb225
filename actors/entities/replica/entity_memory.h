// The memory of all shards on one host, and its limit. Thread safe.
#pragma once

#include <atomic>
#include <map>
#include <mutex>
#include <optional>
#include <string>

#include "actors/operations/service/periodic.h"
#include "actors/protocol/edge/weak_handle.h"
#include "actors/raft.h"

namespace troupe::entity_detail {

class entity_memory {
 public:
  // Takes the limit from the replica's config. Its status and health then show the host's use.
  void watch(const std::string& group, const raft& replica);
  void add(int64_t bytes);
  int64_t free_bytes() const { return limit_ - used_; }

 private:
  void follow_process_limit();
  void report();

  std::atomic<int64_t> used_ = 0, reported_ = 0, limit_ = INT64_MAX;
  std::mutex mutex_;
  std::map<std::string, weak_handle<raft>> replicas_;
  std::optional<service::periodic> limit_watch_;  // last, since its thread uses the others
};

}  // namespace troupe::entity_detail
