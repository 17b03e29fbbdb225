// The few facts that the actors of a node read from each other without a message. They change with
// each batch, and a message for each change would wake another thread. Each type has one writer.
#pragma once

#include <atomic>
#include <mutex>

#include "actors/core/space_policy.h"
#include "proto/machine_entries.h"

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

// Written by the log store, and seldom.
class disk_status {
 public:
  void set(bool full, byte_count reserve) {
    full_ = full;
    reserve_ = reserve;
    ++reading_;
  }
  core::disk_space space() const {
    const uint64_t reading = reading_;
    return {full_, reserve_, reading};
  }

  std::atomic<byte_count> room{no_bound};  // what the disk can still take; 0 while it is full

 private:
  std::atomic<bool> full_ = false;
  std::atomic<byte_count> reserve_{};
  std::atomic<uint64_t> reading_ = 0;
};

// Written by the log store at the end of each sync.
struct log_progress {
  shared_log_id durable;
  // How long the last append of a follower took until it was durable, and how many there were.
  std::atomic<duration> write_time{};
  std::atomic<uint64_t> writes = 0;
};

// Written by the state machine.
struct machine_progress {
  std::atomic<log_index> applied{};  // after each batch
  shared_log_id last_applied;        // after each run of batches
  std::atomic<machine_version> version{};
  std::atomic<instant> checked{};  // when it last applied a request for a digest, or started
};

// Written by the leader. The server needs it when it deposes that actor, before its last message.
struct leader_progress {
  std::atomic<log_index> committed{};
};

// Written by the server.
struct server_status {
  std::atomic<bool> follows = false;  // another node leads
};

// On separate cache lines, since the writers run in different threads.
struct shared_facts {
  alignas(64) disk_status disk;
  alignas(64) log_progress log;
  alignas(64) machine_progress machine;
  alignas(64) leader_progress leader;
  server_status server;
};

}  // namespace troupe
