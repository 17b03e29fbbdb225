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

size_t wanted_voters(const proto::HostReply& host, const std::string& kind) {
  const auto found = std::ranges::find(host.kinds(), kind, &proto::HostReply::Kind::name);
  return found != host.kinds().end() ? found->replicas() : 0;
}

group_state group_as_seen_by(const replica_info& best, const proto::HostReply& host) {
  const auto members = members_in(best);
  const auto& record = best.group();
  group_state g{record.name(), record.kind(), wanted_voters(host, record.kind()), members.voters()};
  for (const auto& [id, member] : members.nodes())
    if (!members.is_voter(id)) g.learners.insert(id);
  g.has_leader = best.leader() == host.id() && best.failure().empty();
  g.is_changing = members.joint() || !best.members_committed();
  return g;
}

bool is_of_same_group(const replica_info& r, const replica_info& best) {
  return r.group().generation() == best.group().generation() && !is_unrelated(r, best);
}

}  // namespace

// A host that only the planner cannot reach is not dead.
host_state cluster_reader::read_host(node_id id, const sources& from) const {
  host_state host{.is_drained = is_drained(from.cluster_map, id)};
  if (const auto* listed = find_host(from.cluster_map, id)) host.zone = listed->zone();
  if (from.known.contains(id)) host.address = from.known.at(id);
  if (!from.survey.has_answered(id)) {
    const auto reaches_it = [id](const auto& other) {
      return std::ranges::count(other.second.reached(), id.value) != 0;
    };
    const bool is_dead =
        from.silence(id) >= replace_after_ && std::ranges::none_of(from.survey.replies, reaches_it);
    host.life = is_dead ? liveness::dead : liveness::down;
    return host;
  }
  const auto& reply = from.survey.replies.at(id);
  host.zone = reply.zone();
  host.is_full = reply.disk_full();
  for (const auto& kind : reply.kinds()) host.kinds.insert(kind.name());
  return host;
}

// A replica that fails again and again runs for moments, so it must run in two surveys.
void cluster_reader::note_member(group_state& g, node_id id, bool runs, instant now,
                                 const failures& before) {
  const auto known = before.find({g.name, id});
  if (runs && (known == before.end() || known->second.has_run)) return;
  const auto since = known != before.end() ? known->second.since : now;
  failures_[{g.name, id}] = {since, runs};
  if (runs) return;
  g.failing.insert(id);
  if (now >= since + replace_after_) g.lost.insert(id);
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
    auto& g =
        result.cluster.groups.emplace_back(group_as_seen_by(*best, from.survey.replies.at(host)));
    auto holders = g.voters;
    holders.insert(g.learners.begin(), g.learners.end());
    for (const auto id : holders) {
      const auto* r = all.contains(id) ? all.at(id) : nullptr;
      const bool runs = r != nullptr && r->failure().empty() && is_of_same_group(*r, *best) &&
                        !is_replaced(*best, id);
      if (from.survey.has_answered(id)) note_member(g, id, runs, now, before);
    }
    for (const auto& [id, r] : all) {
      g.has_rival |=
          r->group().generation() == best->group().generation() && is_unrelated(*r, *best);
      if (holders.insert(id).second && is_of_same_group(*r, *best)) g.leftovers.insert(id);
    }
    for (const auto id : holders) result.counts[id].set_replicas(result.counts[id].replicas() + 1);
    if (g.has_leader) result.counts[host].set_leads(result.counts[host].leads() + 1);
  }
  for (auto& [id, count] : result.counts) {
    count.set_id(id.value);
    count.set_state(name_of((result.cluster.hosts[id] = read_host(id, from)).life));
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
