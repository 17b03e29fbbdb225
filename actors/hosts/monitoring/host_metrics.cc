#include "actors/prometheus/host_metrics.h"

#include <algorithm>
#include <map>

#include "actors/hosts/host_vitals.h"
#include "actors/hosts/kind_monitor.h"
#include "actors/hosts/placement/announcement_json.h"
#include "actors/prometheus/raft_metrics.h"

namespace troupe {
namespace {

using monitoring::group_state;

struct judged_metrics : metrics {
  group_state state = group_state::healthy;
};
using group_metrics = std::map<std::string, judged_metrics>;

struct replicas {
  group_metrics all;
  uint64_t stalled_deliveries = 0, awaiting_release = 0;
};

replicas metrics_of(const group_host& host) {
  replicas found;
  for (const auto& g : host_vitals::health_of(host)) {
    const auto replica = host.find(g.name);
    found.all[g.name] = {replica.ok() ? replica->metrics() : metrics(), g.state};
    if (replica.ok()) found.stalled_deliveries += replica->board()->measured().stalled_deliveries;
    if (replica.ok() && replica->board()->measured().awaits_release) ++found.awaiting_release;
  }
  return found;
}

bool is_down(const judged_metrics& m) { return m.state == group_state::failed; }

void add_counts(const group_metrics& all, exposition& to) {
  const auto count = [&](std::string_view name, std::string_view help, auto holds) {
    to.gauge(name, help, std::ranges::count_if(all, holds, &group_metrics::value_type::second));
  };
  count("troupe_groups", "Groups with a replica on this host.",
        [](const metrics&) { return true; });
  count("troupe_groups_led", "Groups that this host leads.",
        [](const metrics& m) { return m.role == node_role::leader; });
  count("troupe_groups_asleep", "Replicas that send and expect no heartbeats.",
        [](const auto& m) { return m.asleep && !is_down(m); });
  count("troupe_groups_without_leader", "Running replicas that know of no leader.",
        [](const auto& m) { return !m.leader && !is_down(m); });
  count("troupe_groups_failed", "Replicas that have stopped, or whose machine has halted.",
        is_down);
  count("troupe_groups_unavailable", "Running voters that would take no write.",
        [](const auto& m) { return m.state == group_state::unavailable; });
  count("troupe_groups_degraded", "Replicas that serve, but report a problem or miss a member.",
        [](const auto& m) { return m.state == group_state::degraded; });
}

// Each shard reports the use of the whole host.
void add_entity_memory(const group_metrics& all, exposition& to) {
  for (const auto& [name, m] : all) {
    if (!name.starts_with("entities-") || is_down(m) || !m.usage.data) continue;
    to.gauge("troupe_data_bytes",
             "Memory of the entities on this host, with their effects and idempotency keys.",
             m.usage.data->size.value);
    to.gauge("troupe_maxmemory_bytes", "The limit for that: entity-memory.",
             m.usage.data->limit.value);
    return;
  }
}

void add_host(const group_host& host, exposition& to) {
  to.gauge("troupe_host_up", "1 while that host answers this one's pulses.");
  for (const auto& [id, address] : host.hosts())
    to.add(host.reaches(id) ? 1 : 0, {{"host", std::to_string(id.value)}});
  const auto disk = host.disk();
  to.counter("troupe_journal_syncs_total", "Syncs of the journal, which all groups share.",
             disk.commits);
  to.gauge("troupe_journal_pending_bytes",
           "What is in the journal and not yet in the groups' files.", disk.pending.value);
  to.gauge("troupe_disk_full", "1 while the groups take no commands, since the disk is full.",
           disk.full ? 1 : 0);
  to.gauge("troupe_disk_free_bytes", "Free space on that disk, if its file system reports it.");
  if (disk.free != no_bound) to.add(disk.free.value);
}

void add_moves(const proto::Announcement& last, exposition& to) {
  uint64_t stuck = 0;
  for (const auto& obstacle : last.stuck()) stuck += std::max<uint64_t>(obstacle.count(), 1);
  to.gauge("troupe_moves_running", "Replicas that the planner is moving.", last.running_size());
  to.gauge("troupe_moves_waiting", "Moves that are planned and have not begun.", last.waiting());
  to.gauge("troupe_moves_stuck", "Moves that are needed and cannot be made.", stuck);
  to.gauge("troupe_planner_up", "1 while a planner reports to this host.",
           planning::is_outdated(last) ? 0 : 1);
  to.gauge("troupe_moves_paused", "1 while the moves are paused.",
           last.cluster_map().paused() ? 1 : 0);
}

void add_each(const group_metrics& all, exposition& to) {
  const auto each = [&](auto value) {
    for (const auto& [name, m] : all) to.add(value(m), {{"group", name}});
  };
  to.gauge("troupe_group_up", "1 while the replica runs and its machine applies entries.");
  each([](const auto& m) { return is_down(m) ? 0 : 1; });
  to.gauge("troupe_group_leader_id", "The host that leads, as far as this one knows; 0 for none.");
  each([](const metrics& m) { return m.leader.node.value; });
  to.gauge("troupe_group_term", "The term of the replica's vote.");
  each([](const metrics& m) { return m.vote.leader.in.value; });
  to.gauge("troupe_group_committed_index", "The last entry that a leader said to be committed.");
  each([](const metrics& m) { return m.cluster_committed.value; });
  to.gauge("troupe_group_applied_index", "The last entry that is in the replica's state.");
  each([](const metrics& m) { return m.applied.value; });
  to.counter("troupe_group_commands_applied_total", "Commands that its state machine applied.");
  each([](const metrics& m) { return m.totals.commands; });
}

}  // namespace

void add_host_metrics(const group_host& host, group_series series, exposition& to) {
  const auto [all, stalled_deliveries, awaiting_release] = metrics_of(host);
  add_counts(all, to);
  to.gauge(
      "troupe_stalled_deliveries",
      "Targets of calls and receivers of outputs that this host's leaders do not get through to.",
      stalled_deliveries);
  to.gauge("troupe_awaiting_release",
           "Replicas whose timers, tasks and deliveries wait for `ctl release`.", awaiting_release);
  add_entity_memory(all, to);
  if (const auto monitor = host_vitals::monitor_of(host)) monitor->add_metrics(to);
  add_host(host, to);
  if (const auto last = host_vitals::announcement_of(host)) add_moves(*last, to);
  if (series == group_series::each) add_each(all, to);
}

std::string prometheus_text(const group_host& host, group_series series) {
  exposition to;
  add_node_info(host.id(), to);
  add_host_metrics(host, series, to);
  return to.take();
}

}  // namespace troupe
