// The limits that this node asks of its cluster: from its flags, and into the log.
#pragma once

#include <atomic>
#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "actors/raft.h"
#include "storage/env/process_limits.h"
#include "tools/node/kv/engine/quotas.h"

namespace troupe::tools {

// For a node with so much memory. A state on RocksDB has no quota.
kv::node_limits default_limits(uint64_t memory, bool on_rocksdb);
absl::StatusOr<kv::node_limits> read_limits(uint64_t nodes_in_process, bool on_rocksdb);

// Thread safe.
class limits_announcer : public std::enable_shared_from_this<limits_announcer> {
 public:
  limits_announcer(kv::node_limits own, std::shared_ptr<const kv::memory_gauge> gauge)
      : own_(own), gauge_(std::move(gauge)) {}

  // Writes an entry if the log has other limits for this node, or some of a former member. Call it
  // now and then.
  void look(raft& node);

 private:
  void log_if_changed(const std::map<node_id, kv::node_limits>& by_node);

  const kv::node_limits own_;
  const std::shared_ptr<const kv::memory_gauge> gauge_;
  std::atomic<log_index> committed_{};  // at the last look
  std::atomic<bool> writing_ = false;
  std::mutex mutex_;  // for shown_
  std::map<node_id, kv::node_limits> shown_;
};

}  // namespace troupe::tools
