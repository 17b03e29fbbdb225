#include "actors/hosts/placement/group_records.h"

#include <algorithm>

#include "actors/hosts/placement/cluster_map_machine.h"

namespace troupe::planning {
namespace {

// A program creates and removes its groups without the planner, which then only records that.
void review_running(const group_state& g, const proto::ClusterMap::Group& entry, const plan& next,
                    group_review& into) {
  if (entry.is_removed() && g.generation <= entry.generation()) return into.jobs.push_back(entry);
  if (g.is_pinned) into.pinned.push_back(g.name);
  const bool is_being_created = entry.generation() == 0 && !entry.wished().empty();
  if (is_being_created && g.voters.empty()) return into.jobs.push_back(entry);
  if (!g.has_leader || g.is_changing || g.generation < entry.generation()) return;
  const bool is_same = g.generation == entry.generation();
  const bool is_up_to_date =
      g.wished.empty() ? g.voters.size() <= entry.voters() : !next.ended_wishes.contains(g.name);
  if (is_same && is_up_to_date) return;
  auto& record = *into.changes.add_put();
  record.set_name(g.name);
  record.set_kind(g.kind);
  record.set_generation(g.generation);
  record.set_voters(g.voters.size());
  record.set_revision(entry.revision());
}

void review_missing(const proto::ClusterMap::Group& entry, const catalog_facts& own,
                    group_review& into) {
  const bool has_existed = entry.generation() != 0;
  const bool has_ended =
      has_existed ? own.was_removed(entry.name(), entry.generation()) : entry.is_removed();
  if (has_ended && !own.is_permanent(entry.kind()))
    *into.changes.add_drop() = entry;
  else if (!has_ended && (entry.is_removed() || !has_existed))
    into.jobs.push_back(entry);
  else
    into.lost.push_back(entry.name());
  if (has_existed && !has_ended && !entry.is_removed()) into.missing = entry.name();
}

}  // namespace

group_review review_groups(const proto::ClusterMap& cluster_map, const cluster_state& cluster,
                           const plan& next, const catalog_facts& own) {
  group_review review;
  std::set<std::string_view> running;
  for (const auto& g : cluster.groups) {
    running.insert(g.name);
    const auto* entry = find_group(cluster_map, g.name);
    review_running(g, entry != nullptr ? *entry : proto::ClusterMap::Group::default_instance(),
                   next, review);
  }
  for (const auto& entry : cluster_map.groups())
    if (!running.contains(entry.name())) review_missing(entry, own, review);
  return review;
}

}  // namespace troupe::planning
