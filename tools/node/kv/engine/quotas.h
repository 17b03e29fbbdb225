// The limits that the members have put into the log, so that all replicas refuse the same commands.
// The strictest of each holds, since every member stores all data and applies every command.
//
// Part of the replicated state. One thread at a time.
#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <span>
#include <string>
#include <string_view>

#include "proto/machine_entries.h"
#include "tools/node/kv/format/entry.h"

namespace troupe::kv {

// The lowest holds.
enum class eviction : uint64_t { none, volatile_ttl, allkeys_random };
inline constexpr std::string_view eviction_names[] = {"noeviction", "volatile-ttl",
                                                      "allkeys-random"};

struct node_limits {
  static constexpr uint64_t min_budget = 1 << 20, max_budget = uint64_t{1} << 40;

  uint64_t maxmemory = 0;  // of store::used; 0: none
  eviction policy = eviction::none;
  uint64_t command_budget = 256 << 20;  // bytes of memory; the work follows from it

  bool operator==(const node_limits&) const = default;
};

class quotas {
 public:
  // Of a member that has written none yet: no key is evicted before every member has agreed.
  static constexpr node_limits unannounced{.command_budget = node_limits::max_budget};

  const node_limits& effective() const { return effective_; }
  const std::map<node_id, node_limits>& by_node() const { return by_node_; }

  // The entry by which a node sets its limits. It also removes those of former members.
  static std::string entry_for(node_id node, const node_limits& limits,
                               std::span<const node_id> members);
  // False: the arguments of op::limits are malformed.
  bool apply(arguments args);

  // Empty while no member has limits.
  std::string encode() const;
  bool restore(std::string_view bytes);

 private:
  bool add(node_id node, std::string_view limits);
  void combine();

  std::map<node_id, node_limits> by_node_;
  node_limits effective_;
};

// What a machine shows the rest of its node. Thread safe.
class memory_gauge {
 public:
  struct reading {
    uint64_t used = 0;     // store::used
    uint64_t evicted = 0;  // keys, since the machine was opened
    node_limits limits = {};
    bool full = false;  // commands that add data are refused
    // Keys, since the machine was opened. Hits and misses are those of commands that only read.
    uint64_t expired = 0, hits = 0, misses = 0;
  };

  void show(const reading& now) {
    const std::lock_guard lock(mutex_);
    reading_ = now;
  }
  void show(const quotas& now) {
    const std::lock_guard lock(mutex_);
    by_node_ = now.by_node();
  }
  reading get() const {
    const std::lock_guard lock(mutex_);
    return reading_;
  }
  std::map<node_id, node_limits> by_node() const {
    const std::lock_guard lock(mutex_);
    return by_node_;
  }

 private:
  mutable std::mutex mutex_;
  reading reading_;
  std::map<node_id, node_limits> by_node_;
};

}  // namespace troupe::kv
