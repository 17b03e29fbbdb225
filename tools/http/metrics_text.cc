#include "tools/http/metrics_text.h"

#include <algorithm>

#include "actors/messages/version.h"
#include "tools/flags/flags.h"
#include "tools/http/exposition.h"
#include "tools/http/process_metrics.h"

namespace troupe::http {
namespace {

constexpr std::string_view stage_names[] = {"appended", "durable", "committed", "applied"};
static_assert(std::size(stage_names) == write_stages);

void add_node(const measured_node& node, exposition& to) {
  const metrics& m = node.facts;
  to.gauge("troupe_info", "What runs here; always 1.");
  to.add(1, {{"node", std::to_string(m.id.value)},
             {"version", version},
             {"machine", node.machine},
             {"commit", tools::commit()}});
  to.gauge("troupe_ready", "Whether clients get answers here, as /readyz says.");
  to.add(node.ready);
  to.gauge("troupe_role", "1 for the role that the node has, 0 for the others.");
  for (const auto role : {node_role::learner, node_role::follower, node_role::candidate,
                          node_role::leader, node_role::outsider})
    to.add(m.role == role, {{"role", to_string(role)}});
  to.gauge("troupe_term", "The term of the vote that the node has on its disk.");
  to.add(m.vote.leader.in.value);
  to.gauge("troupe_leader_id", "The id of the leader that the node knows; 0 for none.");
  to.add(m.leader.node.value);
  to.gauge("troupe_members", "Members of the cluster, as far as the node knows.");
  to.add(m.members.voters().size(), {{"kind", "voter"}});
  to.add(m.members.learners().size(), {{"kind", "learner"}});
  to.gauge("troupe_time_offset_seconds",
           "How far the time in the log is ahead of the members' clocks; absolute times are "
           "corrected by it.");
  to.add_seconds(m.time_offset.value_or(std::chrono::seconds(0)));
  to.gauge("troupe_clock_skew_seconds", "How far this node's clock is ahead of the cluster time.");
  to.add_seconds(m.clock_skew);
}

void add_elections(const measured_node& node, exposition& to) {
  to.counter("troupe_elections_started_total", "Elections that the node started.");
  to.add(node.facts.totals.candidacies);
  to.counter("troupe_elections_won_total", "Elections that the node won.");
  to.add(node.facts.totals.leaderships);
  to.counter("troupe_leader_changes_total", "How often the node heard of another leadership.");
  to.add(node.leaders.count());
  to.histogram("troupe_leaderless_seconds",
               "For how long the node knew no leader, each time that it lost one.");
  to.add_seconds(node.leaders.without());
}

void add_log(const metrics& m, const measurements& counted, exposition& to) {
  const auto gauge = [&](std::string_view name, std::string_view help, uint64_t value) {
    to.gauge(name, help);
    to.add(value);
  };
  gauge("troupe_log_last_index", "The last entry on the node's disk.", m.last.index.value);
  gauge("troupe_log_committed_index", "The last entry that the node knows to be committed.",
        m.committed.value);
  gauge("troupe_cluster_committed_index", "The last entry that a leader said to be committed.",
        m.cluster_committed.value);
  gauge("troupe_log_applied_index", "The last entry that is in the node's state.", m.applied.value);
  gauge("troupe_log_snapshot_index", "The last entry that the newest snapshot covers.",
        m.snapshot.value);
  gauge("troupe_log_purged_index", "The last entry that is no longer in the log.", m.purged.value);
  gauge("troupe_log_incomplete", "1 while corruption of the log is being repaired.",
        m.lost ? 1 : 0);
  gauge("troupe_state_lost", "1 while the node has no state, since its snapshot is corrupt.",
        m.state_lost.empty() ? 0 : 1);
  to.counter("troupe_log_appends_total", "Appends to the log. Several share a sync.");
  to.add(m.totals.appends);
  to.histogram("troupe_log_sync_seconds", "How long it took to make the log durable.");
  to.add_seconds(counted.syncs);
}

void add_disk(const metrics& m, exposition& to) {
  to.gauge("troupe_disk_full", "1 while the node takes no commands, since the disk is full.");
  to.add(m.disk_full);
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
  to.gauge("troupe_snapshot_done_bytes", "How much of a snapshot is done, while there is one.");
  const auto each = [&](auto&& add) {
    if (m.making) add("making", m.making);
    if (m.receiving) add("receiving", m.receiving);
    if (m.restoring) add("loading", m.restoring);
  };
  each([&](std::string_view what, const snapshot_progress& p) {
    to.add(p.bytes, {{"activity", what}});
  });
  to.gauge("troupe_snapshot_size_bytes", "The expected size of that snapshot.");
  each([&](std::string_view what, const snapshot_progress& p) {
    to.add(p.size, {{"activity", what}});
  });
}

void add_writes(const metrics& m, const measurements& counted, exposition& to) {
  to.counter(
      "troupe_commands_applied_total",
      "Writes that the state machine applied. Each one in a pipeline or transaction counts.");
  to.add(m.usage.writes);
  to.counter("troupe_batches_applied_total", "Batches in which they came.");
  to.add(m.totals.batches);
  to.counter("troupe_reads_answered_total", "Reads that the state machine of this node answered.");
  to.add(m.usage.reads);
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
  to.gauge("troupe_writes_under_way_bytes",
           "Bytes of writes that this leader has not applied yet.");
  to.add(counted.bytes_under_way);
}

// Only a leader has followers.
void add_followers(const metrics& m, instant now, exposition& to) {
  const auto each = [&](std::string_view name, std::string_view help, auto&& add) {
    to.gauge(name, help);
    for (const auto& [id, peer] : m.replication) add(peer, std::to_string(id.value));
  };
  each("troupe_follower_lag_entries", "Entries of this leader's log that the follower lacks.",
       [&](const metrics::peer& p, const std::string& id) {
         to.add(m.last.index.value - std::min(m.last.index, p.matched).value, {{"follower", id}});
       });
  each("troupe_follower_window_bytes", "Bytes that were sent to the follower and not acknowledged.",
       [&](const metrics::peer& p, const std::string& id) {
         to.add(p.in_flight.value, {{"follower", id}});
       });
  each("troupe_follower_silent_seconds", "Time since the follower last answered.",
       [&](const metrics::peer& p, const std::string& id) {
         if (p.answered != instant())
           to.add_seconds(std::max(duration(), now - p.answered), {{"follower", id}});
       });
}

void add_clients(const tools::traffic& t, exposition& to) {
  to.gauge("troupe_client_connections", "Connections of Redis clients.");
  to.add(t.connections);
  to.gauge("troupe_client_connections_max", "So many may be open.");
  to.add(t.most_connections);
  to.counter("troupe_client_connections_accepted_total", "Connections since the start.");
  to.add(t.accepted);
  to.gauge("troupe_client_answers_bytes", "Answers that clients have asked for and not taken.");
  to.add(t.answer_bytes);
  to.counter("troupe_commands_total", "Commands that clients sent, by name.");
  for (const auto& [name, count] : t.commands)
    to.add(count, {{"command", name.empty() ? "unknown" : name}});
  to.counter("troupe_refusals_total",
             "Commands that the node refused or lost, by the first word of the answer. Those of a "
             "pipeline that fail together count once.");
  for (size_t why = 0; why < t.failures.size(); ++why)
    to.add(t.failures[why], {{"answer", resp::first_word(static_cast<resp::failure>(why))}});
}

void add_certificates(const expiry_times& certificates, exposition& to) {
  to.gauge("troupe_certificate_expiry_timestamp_seconds",
           "Unix time at which the first certificate in the file of this flag expires.");
  for (const auto& [flag, at] : certificates)
    to.add(std::max<int64_t>(0, at.time_since_epoch().count()), {{"flag", flag}});
}

}  // namespace

std::string metrics_text(const measured_node& node, instant now) {
  exposition to;
  add_node(node, to);
  add_elections(node, to);
  add_log(node.facts, node.counted, to);
  add_disk(node.facts, to);
  add_snapshots(node.facts, to);
  add_writes(node.facts, node.counted, to);
  add_followers(node.facts, now, to);
  add_clients(node.clients, to);
  add_certificates(node.certificates, to);
  add_process(to);
  return to.take();
}

}  // namespace troupe::http
