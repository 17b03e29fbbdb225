// How many replicas a host has and how many of them are awake, and what follows for each of them.
//
// Thread safe.
#pragma once

#include <algorithm>
#include <atomic>

#include "actors/node_config.h"
#include "actors/protocol/context/heartbeat_pace.h"

namespace troupe {

struct host_load {
  host_load(const core::timing& timing, const host_budgets& given) : budgets(given), pace(timing) {}

  // Whether so many groups are awake that they keep disk and network busy.
  bool is_busy() const { return awake > 4; }
  // 0 unless the host is busy.
  duration heartbeat_interval() const { return is_busy() ? pace.interval(awake) : duration(); }

  const host_budgets budgets;
  heartbeat_pace pace;
  std::atomic<size_t> replicas = 0;
  // Replicas. It is too low for a moment when a server exits before its sleeping leader.
  std::atomic<int64_t> awake = 0;
  // The host keeps this flag, since a sleeping replica would not notice a full disk.
  std::atomic<bool> disk_full = false;
};

}  // namespace troupe
