// What the replicas of one host (actors/group_host.h) share. Thread safe.
#pragma once

#include <algorithm>
#include <atomic>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>

#include "actors/node_config.h"
#include "actors/protocol/context/heartbeat_pace.h"
#include "actors/protocol/context/replica_context.h"
#include "actors/protocol/context/turn_queue.h"
#include "actors/protocol/messages/as_actor.h"
#include "actors/protocol/messages/interfaces.h"

namespace troupe {

// When the other hosts last answered a pulse, and which of them count as up.
class pulse_table {
 public:
  explicit pulse_table(const core::timing& timing) : timeout_(2 * timing.lease()) {}

  duration timeout() const { return timeout_; }
  duration period() const { return timeout_ / 6; }
  void note(node_id host, instant at) {
    const std::lock_guard lock(mutex_);
    heard_[host] = at;
    up_.insert(host);
  }
  void note_lost(node_id host) {
    const std::lock_guard lock(mutex_);
    up_.erase(host);
  }
  // When `host` last answered a pulse, or instant::min() if it never has.
  instant last(node_id host) const {
    const std::lock_guard lock(mutex_);
    const auto it = heard_.find(host);
    return it == heard_.end() ? instant::min() : it->second;
  }
  bool is_up(node_id host) const {
    const std::lock_guard lock(mutex_);
    return up_.contains(host);
  }
  // Whether `self` and the hosts that are up form a quorum of the given kind.
  bool has_quorum(const core::membership& members, core::quorum_kind kind, node_id self) const {
    return members.satisfied(kind, [&](node_id id) { return id == self || is_up(id); });
  }

 private:
  const duration timeout_;
  mutable std::mutex mutex_;
  std::map<node_id, instant> heard_;
  std::set<node_id> up_;
};

struct host_context {
  host_context(const core::timing& timing, const host_budgets& given)
      : budgets(given), pulses(timing), pace(timing) {}

  // What one replica may keep in each of its queues.
  byte_count memory_share() const {
    return share(budgets.memory, std::max<int64_t>(awake, 1), KiB(256));
  }
  // Whether so many groups are awake that they keep disk and network busy. Each group should then
  // send less often.
  bool is_busy() const { return awake > 4; }
  duration busy_heartbeat_interval() const { return is_busy() ? pace.interval(awake) : duration(); }
  duration stall_timeout() const {
    return heartbeat_pace::missed_heartbeats * std::max(pace.peak(), busy_heartbeat_interval());
  }
  byte_count log_share() const { return share(budgets.log_space, replicas, MiB(1)); }

  const host_budgets budgets;
  pulse_table pulses;
  heartbeat_pace pace;
  turn_queue turns;
  std::atomic<size_t> replicas = 0;
  // Replicas. It is too low for a moment when a server exits before its sleeping leader.
  std::atomic<int64_t> awake = 0;
  std::atomic<bool> stopping = false;  // the host accepts no further leaderships
  // The host keeps this flag, since a sleeping replica would not notice a full disk.
  std::atomic<bool> disk_full = false;
  // The coordinator writes these two for host_vitals.
  std::atomic<bool> disk_hangs = false;
  std::atomic<instant> next_pulse = instant::max();
  // Whether this host has, since its start, asked the other hosts which groups were removed. Hosts
  // that do not answer are left out.
  std::atomic<bool> knows_removals = false;

  // The following fields are set before the first replica starts. An actor system without threads
  // has no pools.
  std::shared_ptr<runtime::thread_pool> disk_threads, program_threads, deadline_thread;
  journal_actor journal;  // null: each log syncs by itself
  coordinator_actor coordinator;
  std::map<node_id, std::string> addresses;  // of this host and those in `cluster`
  std::string last_address;                  // of this host at its last start; empty: unknown
  bool relocated = false;                    // all addresses changed at once (whereabouts.h)

 private:
  static byte_count share(byte_count of, size_t among, byte_count least) {
    return std::max(least, byte_count(of.value / std::max<size_t>(among, 1)));
  }
};

}  // namespace troupe
