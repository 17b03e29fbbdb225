#include "actors/prometheus/raft_metrics.h"

#include <algorithm>

#include "actors/protocol/messages/version.h"

namespace troupe {
namespace {

constexpr std::string_view stage_names[] = {"appended", "durable", "committed", "applied"};
static_assert(std::size(stage_names) == write_stages);

void add_role(const metrics& m, exposition& to) {
  to.gauge("troupe_role", "1 for the role that the node has, 0 for the others.");
  for (const auto role : {node_role::learner, node_role::follower, node_role::candidate,
                          node_role::leader, node_role::outsider})
    to.add(m.role == role, {{"role", to_string(role)}});
  to.gauge("troupe_term", "The term of the vote that the node has on its disk.",
           m.vote.leader.in.value);
  to.gauge("troupe_leader_id", "The id of the leader that the node knows; 0 for none.",
           m.leader.node.value);
  to.gauge("troupe_members", "Members of the cluster, as far as the node knows.");
  to.add(m.members.voters().size(), {{"kind", "voter"}});
  to.add(m.members.learners().size(), {{"kind", "learner"}});
  to.gauge("troupe_time_offset_seconds",
           "How far the time in the log is ahead of the members' clocks; absolute times are "
           "corrected by it.");
  to.add_seconds(m.time_offset.value_or(std::chrono::seconds(0)));
  to.gauge("troupe_clock_skew_seconds", "How far this node's clock is ahead of the cluster time.");
  to.add_seconds(m.clock_skew);
  to.counter("troupe_elections_started_total", "Elections that the node started.",
             m.totals.candidacies);
  to.counter("troupe_elections_won_total", "Elections that the node won.", m.totals.leaderships);
}

void add_log(const metrics& m, const measurements& counted, exposition& to) {
  to.gauge("troupe_log_last_index", "The last entry on the node's disk.", m.last.index.value);
  to.gauge("troupe_log_committed_index", "The last entry that the node knows to be committed.",
           m.committed.value);
  to.gauge("troupe_cluster_committed_index", "The last entry that a leader said to be committed.",
           m.cluster_committed.value);
  to.gauge("troupe_log_applied_index", "The last entry that is in the node's state.",
           m.applied.value);
  to.gauge("troupe_log_snapshot_index", "The last entry that the newest snapshot covers.",
           m.snapshot.value);
  to.gauge("troupe_log_purged_index", "The last entry that is no longer in the log.",
           m.purged.value);
  to.gauge("troupe_log_incomplete", "1 while corruption of the log is being repaired.",
           m.lost ? 1 : 0);
  to.gauge("troupe_state_lost", "1 while the node has no state, since its snapshot is corrupt.",
           m.state_lost.empty() ? 0 : 1);
  to.counter("troupe_log_appends_total", "Appends to the log. Several share a sync.",
             m.totals.appends);
  to.histogram("troupe_log_sync_seconds", "How long it took to make the log durable.");
  to.add_seconds(counted.syncs);
}

void add_machine(const machine_status& m, exposition& to) {
  to.gauge("troupe_machine_version", "The machine version of the last entry that was applied.",
           m.version.value);
  to.gauge("troupe_machine_supported_version", "The machine versions that this program has.");
  to.add(m.offer.supported.oldest.value, {{"bound", "oldest"}});
  to.add(m.offer.supported.newest.value, {{"bound", "newest"}});
  to.gauge("troupe_machine_halted", "1 while the state machine neither applies nor answers.");
  to.add(!m.halted.empty() && !m.diverged, {{"reason", "version"}});
  to.add(m.diverged, {{"reason", "diverged"}});
  to.gauge("troupe_digest_index", "The last entry at which the members' states were compared.",
           m.check.at.value);
  to.gauge("troupe_digests_disputed", "1 if they differed there, and none had a majority.",
           m.disputed);
}

void add_disk(const metrics& m, exposition& to) {
  to.gauge("troupe_disk_full", "1 while the node refuses writes because the disk is full.",
           m.disk_full);
  if (!m.disk) return;
  to.gauge("troupe_disk_used_bytes", "Space that the files of the data directory take.");
  to.add(m.disk.log.value, {{"part", "log"}});
  to.add(m.disk.snapshots.value, {{"part", "snapshots"}});
  to.add(m.disk.state.value, {{"part", "state"}});
  to.add(m.disk.quarantined.value, {{"part", "quarantined"}});
  to.gauge("troupe_disk_free_bytes", "Free space on that disk, if its file system reports it.");
  if (m.disk.free != no_bound) to.add(m.disk.free.value);
  to.gauge("troupe_disk_sync_seconds",
           "How long a sync of the log took on average, in the last second that had one.");
  to.add_seconds(m.disk.sync);
  to.gauge("troupe_disk_longest_sync_seconds", "The longest sync of that second.");
  to.add_seconds(m.disk.longest_sync);
}

void add_snapshots(const metrics& m, exposition& to) {
  const std::pair<std::string_view, snapshot_progress> all[] = {
      {"making", m.making}, {"receiving", m.receiving}, {"loading", m.restoring}};
  to.gauge("troupe_snapshot_done_bytes", "How much of a snapshot is done, while there is one.");
  for (const auto& [what, p] : all)
    if (p) to.add(p.bytes, {{"activity", what}});
  to.gauge("troupe_snapshot_size_bytes", "The expected size of that snapshot.");
  for (const auto& [what, p] : all)
    if (p) to.add(p.size, {{"activity", what}});
}

void add_writes(const metrics& m, const measurements& counted, exposition& to) {
  to.counter("troupe_commands_applied_total",
             "Writes that the state machine applied. Each one in a pipeline or transaction counts.",
             m.usage.writes);
  to.counter("troupe_batches_applied_total", "Batches in which they came.", m.totals.batches);
  to.counter("troupe_reads_answered_total", "Reads that the state machine of this node answered.",
             m.usage.reads);
  to.gauge("troupe_keys", "Keys in the state of this node, while it has one.");
  if (m.usage.keys) to.add(*m.usage.keys);
  to.histogram("troupe_write_seconds",
               "Time from the arrival of a write at this leader until it was appended, durable on "
               "this node, committed, and applied. A batch counts once, by its oldest command.");
  for (size_t stage = 0; stage < write_stages; ++stage)
    to.add_seconds(counted.writes[stage], {{"stage", stage_names[stage]}});
  to.histogram("troupe_batch_commands", "Log entries in a batch that this leader made.");
  to.add(counted.batch_commands);
  to.histogram("troupe_batch_bytes", "Bytes of such a batch.");
  to.add(counted.batch_bytes);
  to.gauge("troupe_writes_under_way_bytes", "Bytes of writes that this leader has not applied yet.",
           counted.bytes_under_way);
}

// Only a leader has followers.
void add_followers(const metrics& m, instant now, exposition& to) {
  to.gauge("troupe_follower_lag_entries", "Entries of this leader's log that the follower lacks.");
  for (const auto& [id, p] : m.replication)
    to.add(m.last.index.value - std::min(m.last.index, p.matched).value,
           {{"follower", std::to_string(id.value)}});
  to.gauge("troupe_follower_window_bytes",
           "Bytes that were sent to the follower and not acknowledged.");
  for (const auto& [id, p] : m.replication)
    to.add(p.in_flight.value, {{"follower", std::to_string(id.value)}});
  to.gauge("troupe_follower_silent_seconds", "Time since the follower last answered.");
  for (const auto& [id, p] : m.replication)
    if (p.answered != instant() && !m.asleep)
      to.add_seconds(std::max(duration(), now - p.answered),
                     {{"follower", std::to_string(id.value)}});
}

}  // namespace

void add_raft_metrics(const metrics& m, const measurements& counted, instant now, exposition& to) {
  add_role(m, to);
  add_log(m, counted, to);
  add_machine(m.machine, to);
  add_disk(m, to);
  add_snapshots(m, to);
  add_writes(m, counted, to);
  add_followers(m, now, to);
  to.gauge("troupe_degraded", "1 while a problem is reported, although writes may be taken.",
           !m.machine.problem.empty());
  to.gauge("troupe_stalled_deliveries",
           "Targets of calls and receivers of outputs that this leader does not get through to.",
           counted.stalled_deliveries);
  to.gauge("troupe_awaiting_release", "1 while timers and deliveries wait for `ctl release`.",
           counted.awaits_release.load());
}

void add_node_info(node_id id, exposition& to, std::string_view machine, std::string_view commit) {
  to.gauge("troupe_info", "Node id, version and build; always 1.");
  to.add(1, {{"node", std::to_string(id.value)},
             {"version", version},
             {"machine", machine},
             {"commit", commit}});
}

std::string prometheus_text(const raft& node) {
  exposition to;
  add_node_info(node.id(), to);
  add_raft_metrics(node.metrics(), node.board()->measured(), std::chrono::steady_clock::now(), to);
  return to.take();
}

}  // namespace troupe
