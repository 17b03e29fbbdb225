// The few facts that the actors of a node read from each other without a message. They change with
// each batch, and a message for each change would wake another thread. Each type has one writer.
// Facts that seldom change are messages (messages/news_messages.h).
#pragma once

#include <atomic>
#include <mutex>

#include "actors/protocol/context/read_lease.h"
#include "proto/ids.h"

namespace troupe {

// A log id is too large for an atomic.
class shared_log_id {
 public:
  void store(const log_id& id) {
    const std::lock_guard lock(mutex_);
    id_ = id;
  }
  log_id load() const {
    const std::lock_guard lock(mutex_);
    return id_;
  }

 private:
  mutable std::mutex mutex_;
  log_id id_;
};

// Written at the end of each sync: by the log store, or by the journal in its place.
struct log_progress {
  shared_log_id durable;
  // How long a follower's last append took to become durable, and the number of such appends.
  std::atomic<duration> write_time{};
  std::atomic<uint64_t> writes = 0;
  std::atomic<byte_count> room{no_bound};  // what the disk can still take; 0 while it is full
};

// Written by the state machine.
struct machine_progress {
  std::atomic<log_index> applied{};  // after each batch
  shared_log_id last_applied;        // after each run of batches
};

// Written by the leader actor. The server needs the commit index when it deposes that actor, which
// is before the actor's last message arrives.
struct leader_progress {
  // Only raises the commit index, since a deposed leader actor may still run when the next one has
  // begun.
  void commit(log_index upto) {
    for (auto known = committed.load(); known < upto;)
      if (committed.compare_exchange_weak(known, upto)) return;
  }

  std::atomic<log_index> committed{};
  read_lease lease;
};

// Each type has its own cache line, since the writers run in different threads.
struct shared_facts {
  alignas(64) log_progress log;
  alignas(64) machine_progress machine;
  alignas(64) leader_progress leader;
};

}  // namespace troupe
