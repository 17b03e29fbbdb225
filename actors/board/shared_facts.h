// The few facts that the actors of a node read from each other without a message. Most change with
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

// Written at the end of each sync: by the log store, or by the journal in its place.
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
  // A deposed leader may still run when the next one has begun.
  void commit(log_index upto) {
    for (auto known = committed.load(); known < upto;)
      if (committed.compare_exchange_weak(known, upto)) return;
  }

  std::atomic<log_index> committed{};
};

// Written by the server.
struct server_status {
  std::atomic<bool> follows = false;  // another node leads
  std::atomic<bool> has_other_members = false;
  std::atomic<log_index> purged{};  // where the last purge ended
};

// Written by the snapshot sink, which may be too busy to answer a request when the disk is full.
struct snapshot_status {
  std::atomic<log_index> end{};  // of the newest snapshot; 0 if that is corrupt or has diverged
};

// What changes often has its own cache line, since the writers run in different threads.
struct shared_facts {
  disk_status disk;
  server_status server;
  snapshot_status snapshot;
  alignas(64) log_progress log;
  alignas(64) machine_progress machine;
  alignas(64) leader_progress leader;
};

}  // namespace troupe
