#include "actors/core/compaction.h"

#include <algorithm>

namespace troupe::core {

namespace {

// The next snapshot may have as many bytes as the last one and the log since then together. While
// it is written, the log grows on, by twice as much at most if it is no faster than the disk.
bool room_runs_short(const growth& since) {
  return since.size + 3 * since.bytes.value >= since.room;
}

// A snapshot costs too much when the log that it replaces is far smaller.
bool is_worth_its_room(const growth& since) { return since.bytes.value >= since.size.value / 8; }

bool replay_takes_long(const compaction& policy, const growth& since) {
  const auto rate = policy.snapshot_rate ? policy.snapshot_rate : compaction().snapshot_rate;
  const duration of_snapshot = std::chrono::seconds(since.size.value / rate.value);
  return policy.snapshot_after_replay > duration() &&
         since.replay >= std::max(policy.snapshot_after_replay, of_snapshot);
}

// How many of the newest entries have about so many bytes, if they are as large as those in
// `since`.
uint64_t entries_within(byte_count bytes, const growth& since) {
  const auto times = static_cast<double>(bytes.value) / static_cast<double>(since.bytes.value);
  const auto count = times * static_cast<double>(since.entries);
  return since.bytes && count < 1e18 ? static_cast<uint64_t>(count) : UINT64_MAX;
}

}  // namespace

bool is_automatic(const compaction& policy) {
  return policy.snapshot_after_entries != 0 || policy.snapshot_after_bytes;
}

bool snapshot_is_due(const compaction& policy, const growth& since) {
  const bool entries =
      policy.snapshot_after_entries != 0 && since.entries >= policy.snapshot_after_entries;
  const bool bytes = policy.snapshot_after_bytes && since.bytes >= policy.snapshot_after_bytes;
  const bool room = is_automatic(policy) && room_runs_short(since) && is_worth_its_room(since);
  const bool time = is_automatic(policy) && replay_takes_long(policy, since);
  return since.entries > 0 && (room || time || ((entries || bytes) && since.bytes >= since.size));
}

log_index purge_point(const compaction& policy, log_index snapshot, log_index before,
                      const growth& since, std::span<const log_index> needed) {
  const auto less = [snapshot](uint64_t entries) {
    return snapshot - std::min(entries, snapshot.value);
  };
  const uint64_t keep = std::min(policy.keep_entries, entries_within(policy.keep_bytes, since));
  log_index held = snapshot;
  for (const auto end : needed) held = std::min(held, end);
  // Several snapshots may be made while one is sent. If its receiver then needed the next one, it
  // would never catch up.
  const auto cheaper_than_snapshot = since.size ? entries_within(since.size, since) : 0;
  held = std::max(held, std::min(before, less(cheaper_than_snapshot)));
  const auto affordable = less(entries_within(byte_count(since.room.value / 4), since));
  return std::max(affordable, std::min(held, less(keep)));
}

}  // namespace troupe::core
