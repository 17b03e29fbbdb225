#include "actors/protocol/board/status.h"

#include <algorithm>

#include "actors/protocol/board/health.h"
#include "actors/protocol/messages/version.h"

namespace troupe {
namespace {

status::peer peer_of(node_id id, const metrics::peer& p, const metrics& m, instant now) {
  using std::chrono::milliseconds;
  const auto silent = std::chrono::duration_cast<milliseconds>(now - p.answered);
  const auto sent = m.sending.find(id);
  return {id, p.matched,
          // Before its first answer or heartbeat the replicator has posted nothing.
          p.state.empty() ? "probing" : std::string(p.state),
          p.state.empty() ? 0 : static_cast<uint64_t>(std::max(milliseconds(), silent).count()),
          p.in_flight, sent == m.sending.end() ? snapshot_progress{} : sent->second};
}

}  // namespace

status status_of(const metrics& m, instant now) {
  status s;
  s.id = m.id;
  s.role = to_string(m.role);
  s.vote = m.vote;
  s.leader = m.leader.node;
  // A write quorum may have committed entries that are not on this node's own disk yet.
  s.last = std::max(m.last.index, m.committed);
  s.committed = m.committed;
  s.applied = m.applied;
  s.snapshot = m.snapshot;
  s.purged = m.purged;
  s.erased = m.erased;
  s.is_erasing = m.is_erasing;
  s.members = m.members;
  s.membership_at = m.members_at;
  s.membership_committed = m.members_committed();
  s.committed_members = m.committed_members();
  for (const auto& [id, peer] : m.replication) s.replication.push_back(peer_of(id, peer, m, now));
  s.version = version;
  s.making = m.making;
  s.receiving = m.receiving;
  s.restoring = m.restoring;
  s.state_lost = m.state_lost;
  s.disk = m.disk;
  s.disk.full = m.disk_full;
  s.time_offset = m.time_offset.value_or(std::chrono::seconds(0));
  s.clock_skew = m.clock_skew;
  s.usage = m.usage;
  s.machine = m.machine;
  s.asleep = m.asleep;
  s.founding = m.founding;
  return s;
}

status status_of(const observed& board, instant now, const core::timing& timing) {
  const auto& counted = board.measured();
  const auto m = board.get();
  auto s = status_of(m, now);
  s.obstacle = write_obstacle(m, now, timing);
  s.write_times = counted.writes[static_cast<size_t>(write_stage::applied)].read().counts;
  s.sync_times = counted.syncs.read().counts;
  s.disk.syncing = counted.syncing(now);
  return s;
}

}  // namespace troupe
