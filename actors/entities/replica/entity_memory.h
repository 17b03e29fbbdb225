// The memory and the disk of all shards on one host, and their limits. Thread safe.
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "actors/entities/store/record_database.h"
#include "actors/operations/service/periodic.h"
#include "actors/protocol/edge/weak_handle.h"
#include "actors/raft.h"

namespace troupe::entity_detail {

// By how many bytes the entities of a host may grow.
struct free_space {
  int64_t memory = 0;
  std::optional<int64_t> disk = {};  // if states and rows are there
};

class entity_memory {
 public:
  // Call it before all else. `given` is node_config::entity_memory.
  void use_disk(std::shared_ptr<record_disk> disk, size_t shards, byte_count given);
  // For one shard.
  std::unique_ptr<record_store> make_store(const std::string& group) const;
  // Takes the limit from the replica's config. Its status and health then show the host's use.
  void watch(const std::string& group, const raft& replica);
  // `records` are the bytes in the record_store, wherever that is.
  void add(int64_t records, int64_t others);
  free_space measure();

 private:
  void set_limit(byte_count given);
  int64_t used() const;
  int64_t measure_disk();
  void report();

  std::shared_ptr<record_disk> disk_;
  size_t shards_ = 1;
  std::atomic<int64_t> in_memory_ = 0, reported_ = 0, limit_ = INT64_MAX;
  std::atomic<int64_t> on_disk_ = 0;
  std::atomic<bool> is_disk_full_ = false;
  std::mutex mutex_;
  std::map<std::string, weak_handle<raft>> replicas_;
  std::optional<service::periodic> limit_watch_;  // last, since its thread uses the others
};

}  // namespace troupe::entity_detail
