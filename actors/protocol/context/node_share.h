// How much of its process's memory, disk and time a node may take. A plain node takes what it
// needs. On a host the shares shrink with the load, so that work that no client waits for cannot
// crowd out the rest.
//
// Thread safe.
#pragma once

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "actors/protocol/context/host_load.h"
#include "actors/protocol/messages/messages.h"

namespace troupe {

class node_share {
 public:
  node_share() = default;
  explicit node_share(std::shared_ptr<const host_load> load) : load_(std::move(load)) {}

  // -- memory and disk --

  // For each of the node's queues.
  byte_count memory() const {
    if (!load_) return no_bound;
    return divide(load_->budgets.memory, std::max<int64_t>(load_->awake, 1), KiB(256));
  }
  std::optional<byte_count> log_space() const {
    if (!load_) return std::nullopt;
    return divide(load_->budgets.log_space, load_->replicas, MiB(1));
  }
  // Whether another part of the process has found the disk full. The log store itself notices a
  // full disk only when it writes.
  bool is_disk_full() const { return load_ && load_->disk_full; }
  // The replicas share one rate of scrubbing.
  duration scrub_pause(duration alone) const {
    return load_ ? alone * std::max<int64_t>(static_cast<int64_t>(load_->replicas), 1) : alone;
  }
  // Between measurements of the free space, which is the same for all replicas.
  duration free_space_pause(duration alone) const { return defers_work() ? 10 * alone : alone; }

  // -- time --

  // Whether messages and timers that no client waits for come late, because other groups keep disk
  // and network busy.
  bool defers_work() const { return load_ && load_->is_busy(); }
  // The shortest interval of heartbeats that the load allows; 0 unless the node defers work.
  duration min_heartbeat_interval() const {
    return load_ ? load_->heartbeat_interval() : duration();
  }
  // How long another member may be silent while its host is up; 0 unless some host is busy.
  duration stall_timeout() const {
    if (!load_) return {};
    return heartbeat_pace::missed_heartbeats *
           std::max(load_->pace.peak(), min_heartbeat_interval());
  }
  // How far the saved commit index may be behind while writes follow each other.
  duration commit_note_interval() const {
    if (!load_) return std::chrono::milliseconds(10);
    return std::max<duration>(std::chrono::milliseconds(100), 8 * min_heartbeat_interval());
  }
  // Between comparisons of results with the other members. A host makes at most 50 in a second.
  duration comparison_interval() const {
    const auto replicas = load_ ? static_cast<int64_t>(load_->replicas) : 1;
    return std::max<duration>(std::chrono::seconds(1), replicas * std::chrono::milliseconds(20));
  }
  // How many messages of the edge may be in flight. Where other groups keep disk and network busy,
  // several would only make the batches smaller.
  size_t edge_messages() const { return defers_work() ? 1 : 4; }

 private:
  static byte_count divide(byte_count budget, size_t among, byte_count least) {
    return std::max(least, byte_count(budget.value / std::max<size_t>(among, 1)));
  }

  std::shared_ptr<const host_load> load_;
};

}  // namespace troupe
