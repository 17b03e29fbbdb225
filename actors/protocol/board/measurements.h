// What the actors of a node measure for each batch. That is too often for a post on the board, so
// it is counted here. No actor decides anything by it.
#pragma once

#include <algorithm>
#include <array>
#include <atomic>
#include <mutex>

#include "histogram.h"

namespace troupe {

// In nanoseconds, from 10 microseconds to 10 seconds.
inline constexpr uint64_t time_bounds[] = {
    10'000,        20'000,        50'000,        100'000,       200'000,
    500'000,       1'000'000,     2'000'000,     5'000'000,     10'000'000,
    20'000'000,    50'000'000,    100'000'000,   200'000'000,   500'000'000,
    1'000'000'000, 2'000'000'000, 5'000'000'000, 10'000'000'000};
inline constexpr uint64_t count_bounds[] = {1,   2,   5,    10,   20,   50,    100,
                                            200, 500, 1000, 2000, 5000, 10000, 20000};
inline constexpr uint64_t byte_bounds[] = {64,       256,       1 << 10, 4 << 10, 16 << 10,
                                           64 << 10, 256 << 10, 1 << 20, 4 << 20};

// The way of a write through its leader. A write may be committed before it is durable here.
enum class write_stage : uint8_t { appended, durable, committed, applied };
inline constexpr size_t write_stages = 4;

struct measurements {
  // By stage: how long it took from the arrival of a batch's first command until the whole batch
  // was there.
  std::array<histogram, write_stages> writes{histogram(time_bounds), histogram(time_bounds),
                                             histogram(time_bounds), histogram(time_bounds)};
  histogram batch_commands{count_bounds}, batch_bytes{byte_bounds};
  std::atomic<uint64_t> bytes_under_way{0};         // in batches that are not applied yet
  std::atomic<bool> is_evaluating = false;          // machine::evaluate runs
  histogram syncs{time_bounds};                     // of the log
  std::atomic<instant> sync_began{instant::max()};  // of the one that runs now; max: none does

  // On a host, a sync may begin before the last one has ended in another thread.
  std::mutex open_syncs_mutex;
  size_t open_syncs = 0;
  void begin_sync(instant now) {
    const std::lock_guard lock(open_syncs_mutex);
    if (open_syncs++ == 0) sync_began = now;
  }
  void end_sync(instant now) {
    const std::lock_guard lock(open_syncs_mutex);
    sync_began = --open_syncs == 0 ? instant::max() : now;
  }
  // How long the sync has taken so far that runs now; 0: none does.
  duration syncing(instant now) const { return std::max(duration(), now - sync_began.load()); }

  // Copies of the actors' own facts, which only programs read.
  std::atomic<log_index> applied{};  // the end of the last batch that the machine has finished
  // How long the last append of this follower took until it was durable; max: there was none.
  std::atomic<duration> follower_write{duration::max()};
  std::atomic<instant> checked{};          // when states were last compared, or the node started
  std::atomic<byte_count> room{no_bound};  // what the disk can still take; 0 while it is full
  // While the disk is full: what commands may take of the log's reserve, as of the last sync.
  std::atomic<uint64_t> spare{0};
  std::atomic<bool> short_of_space{false};  // this node leads, and metrics::short_of_space holds
  std::atomic<bool> lease_wanted{false};    // the program has called raft::while_leading
  std::atomic<bool> awaits_release{false};  // as in wrapper_hooks
  // The targets of calls, and the receiver of outputs, that the couriers do not get through to.
  // They have only the node's handle, whose board is const.
  mutable std::atomic<uint64_t> stalled_deliveries{0};
};

}  // namespace troupe
