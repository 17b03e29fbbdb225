#include "actors/hosts/placement/cluster_reader.h"

#include <algorithm>
#include <tuple>

#include "actors/hosts/placement/cluster_map_machine.h"

namespace troupe::planning {
namespace {

// The leader of the newest generation and term, or else the replica with the newest members.
std::pair<node_id, const replica_info*> best_of(const std::map<node_id, const replica_info*>& all) {
  return *std::ranges::max_element(all, {}, [](const auto& entry) {
    const auto& [host, r] = entry;
    const bool leads = r->leader() == host.value && r->failure().empty();
    return std::tuple(r->group().generation(), leads, leads ? r->term() : r->members_at().index());
  });
}

group_state group_as_seen_by(const replica_info& best, const proto::HostReply& host,
                             const proto::ClusterMap& cluster_map) {
  const auto members = members_in(best);
  const auto& record = best.group();
  group_state g{record.name(), record.kind(), wanted_voters(cluster_map, host, record),
                members.voters()};
  for (const auto& [id, member] : members.nodes())
    if (!members.is_voter(id)) g.learners.insert(id);
  g.has_leader = best.leader() == host.id() && best.failure().empty();
  g.is_changing = members.joint() || !best.members_committed();
  g.generation = record.generation();
  if (g.has_leader) g.leader = node_id(host.id());
  const auto* entry = find_group(cluster_map, g.name);
  if (entry == nullptr || entry->generation() != g.generation) return g;
  for (const auto id : entry->wished()) g.wished.emplace(id);
  g.is_pinned = entry->is_pinned();
  return g;
}

}  // namespace

// A host that only the planner cannot reach is not dead. One whose address another has taken will
// not return there, so nothing waits for it.
host_state cluster_reader::read_host(node_id id, const sources& from,
                                     const host_ids& reached) const {
  host_state host{.is_drained = is_drained(from.cluster_map, id)};
  if (const auto* listed = find_host(from.cluster_map, id)) host.zone = listed->zone();
  if (from.known.contains(id)) host.address = from.known.at(id);
  if (!from.survey.has_answered(id)) {
    const auto has_its_address = [&](const auto& other) {
      return from.known.contains(other.first) && from.known.at(other.first) == host.address;
    };
    const bool is_dead = (from.silence(id) >= replace_after_ ||
                          std::ranges::any_of(from.survey.replies, has_its_address)) &&
                         !reached.contains(id);
    host.life = is_dead ? liveness::dead : liveness::down;
    return host;
  }
  const auto& reply = from.survey.replies.at(id);
  host.zone = reply.zone();
  host.is_full = reply.disk_full();
  for (const auto& kind : reply.kinds()) host.kinds.insert(kind.name());
  host.unreached = reached;
  host.unreached.erase(id);
  for (const auto other : reply.reached()) host.unreached.erase(node_id(other));
  // A host that is not managed tells nothing of its pulses, or does not know all hosts.
  if (reply.cluster_map_id() == 0) host.unreached.clear();
  return host;
}

// A replica that fails again and again runs for moments, so it must run in two surveys. One that
// has vanished must be missed in two, since the hosts answer at different moments.
void cluster_reader::note_member(group_state& g, node_id id, observation seen, instant now,
                                 const failures& before) {
  const auto known = before.find({g.name, id});
  if (seen.runs && (known == before.end() || known->second.last.runs)) return;
  const auto [since, last] = known != before.end() ? known->second : failure{now};
  failures_[{g.name, id}] = {since, seen};
  if (seen.runs) return;
  g.failing.insert(id);
  if (seen.has_vanished && last.has_vanished) g.vanished.insert(id);
  if (g.vanished.contains(id) || now >= since + replace_after_) g.lost.insert(id);
}

cluster_reader::reading cluster_reader::read(const sources& from, instant now) {
  const auto before = std::exchange(failures_, {});
  std::map<std::string, replicas> by_group;
  for (const auto& [id, reply] : from.survey.replies)
    for (const auto& r : reply.replicas()) by_group[r.group().name()][id] = &r;
  reading result;
  for (const auto& [id, address] : from.known) result.counts[id];
  for (const auto& [name, all] : by_group) {
    const auto [host, best] = best_of(all);
    auto& g = result.cluster.groups.emplace_back(
        group_as_seen_by(*best, from.survey.replies.at(host), from.cluster_map));
    auto holders = g.voters;
    holders.insert(g.learners.begin(), g.learners.end());
    for (const auto id : holders) {
      const auto* r = all.contains(id) ? all.at(id) : nullptr;
      // A founder that has lost its disk starts again without a log, and so without members.
      const bool runs = runs_as_member(r, *best, id) &&
                        (g.learners.contains(id) || !r->members().nodes().empty());
      if (from.survey.has_answered(id))
        note_member(g, id, {runs, g.has_leader && has_vanished(r, *best, id)}, now, before);
    }
    for (const auto& [id, r] : all) {
      g.has_rival |=
          r->group().generation() == best->group().generation() && is_unrelated(*r, *best);
      if (holders.insert(id).second && is_of_same_group(*r, *best)) g.leftovers.insert(id);
    }
    for (const auto id : holders) result.counts[id].set_replicas(result.counts[id].replicas() + 1);
    if (g.has_leader) result.counts[host].set_leads(result.counts[host].leads() + 1);
  }
  host_ids reached;
  for (const auto& [id, reply] : from.survey.replies)
    for (const auto other : reply.reached()) reached.emplace(other);
  for (auto& [id, count] : result.counts) {
    count.set_id(id.value);
    if (from.survey.has_answered(id))
      count.set_incarnation(from.survey.replies.at(id).incarnation());
    count.set_state(name_of((result.cluster.hosts[id] = read_host(id, from, reached)).life));
  }
  return result;
}

std::optional<proto::ClusterMapCommand::Update> changes_to(const proto::ClusterMap& cluster_map,
                                                           const cluster_reader::reading& now) {
  proto::ClusterMapCommand::Update changes;
  const auto& hosts = now.cluster.hosts;
  for (const auto& listed : cluster_map.hosts())
    if (const node_id id(listed.id()); hosts.contains(id) && hosts.at(id).life == liveness::dead &&
                                       now.counts.at(id).replicas() == 0)
      changes.add_gone(id.value);
  for (const auto& [id, host] : hosts) {
    changes.set_last_id(id.value);
    const auto* listed = find_host(cluster_map, id);
    const bool is_news =
        listed != nullptr ? host.life == liveness::up &&
                                (listed->address() != host.address || listed->zone() != host.zone)
                          : host.life != liveness::dead;
    if (!is_news || host.address.empty()) continue;
    auto& entry = *changes.add_hosts();
    entry.set_id(id.value);
    entry.set_address(host.address);
    entry.set_zone(host.zone);
  }
  const bool has_changes = !changes.gone().empty() || !changes.hosts().empty();
  return has_changes ? std::optional(std::move(changes)) : std::nullopt;
}

}  // namespace troupe::planning
