// The settings that can change while a node runs. The server changes them (`configure`); any actor
// reads them when it needs them.
#pragma once

#include <atomic>
#include <mutex>

#include "actors/node_config.h"
#include "actors/protocol/messages/messages.h"

namespace troupe {

// Thread safe.
class settings {
 public:
  explicit settings(const node_config& start)
      : elections_(start.elections), heartbeats_(start.heartbeats), compaction_(start.compaction) {}

  void change(const configure& m) {
    if (m.elections) elections_ = *m.elections;
    if (m.heartbeats) heartbeats_ = *m.heartbeats;
    if (m.uses_lease) uses_lease_ = true;
    std::lock_guard lock(mutex_);
    compaction_ = m.compaction.value_or(compaction_);
  }

  bool elections() const { return elections_; }
  bool heartbeats() const { return heartbeats_; }
  bool uses_lease() const { return uses_lease_; }
  core::compaction compaction() const {
    std::lock_guard lock(mutex_);
    return compaction_;
  }

 private:
  std::atomic<bool> elections_, heartbeats_, uses_lease_ = false;
  mutable std::mutex mutex_;
  core::compaction compaction_;
};

}  // namespace troupe
