#include "actors/hosts/placement/host_parts.h"

#include <algorithm>
#include <random>

#include "absl/strings/str_cat.h"
#include "actors/hosts/host_caller.h"
#include "actors/hosts/placement/cluster_map_machine.h"
#include "actors/hosts/placement/planner.h"
#include "actors/hosts/placement/readiness.h"
#include "actors/hosts/routing.h"

namespace troupe::planning {

bool host_parts::reaches(node_id other) const {
  const auto host = context.lock();
  return host && (other == id || host->pulses.is_up(other));
}

bool host_parts::is_stopping() const {
  const auto host = context.lock();
  return !host || host->stopping || exits.await(duration());
}

group_admin host_parts::admin(duration timeout) const {
  const auto call_if_up = [this, call = caller_over(threads, links, timing)](
                              node_id host, const std::string& address, admin_request request) {
    return reaches(host) ? call(host, address, std::move(request))
                         : admin_reply{raft_errc::not_leader, {}, {}, ""};
  };
  return {call_if_up, links->addresses(), timeout, threads, [this] { return is_stopping(); }};
}

host_addresses host_parts::founders_of(const std::string& group, const std::string& kind) const {
  const auto last = announcement ? announcement->get(threads->now()) : std::nullopt;
  const auto cluster_map = last.value_or(proto::Announcement()).cluster_map();
  auto cluster = links->cluster();
  std::map<node_id, host_state> hosts;
  for (const auto& [other, address] : cluster) {
    const auto* listed = find_host(cluster_map, other);
    hosts[other] = {.life = reaches(other) ? liveness::up : liveness::down,
                    .zone = listed != nullptr ? listed->zone() : "",
                    .is_drained = is_drained(cluster_map, other)};
  }
  const auto wanted = replicas_of_kind.contains(kind) ? replicas_of_kind.at(kind) : 0;
  const auto count = wanted != 0 ? wanted : hosts.size();
  const auto chosen = choose_founders(hosts, count, id_of_group(group).value);
  std::erase_if(cluster, [&](const auto& entry) { return !chosen.contains(entry.first); });
  return cluster;
}

// -- founding -------------------------------------------------------------------------------------

bool host_parts::is_lone_newcomer() const {
  if (!announcement || links->identity()->cluster_map_id() != 0) return false;
  const auto named = links->cluster();
  return named.size() == named.count(id) && replicas->all().empty();
}

// Twice the longest pause between two attempts to connect, and the time for a pulse.
instant host_parts::end_of_listening() const {
  return started + std::chrono::seconds(2) + timing.election_timeout_max;
}

uint64_t host_parts::own_or_new_cluster_id() const {
  const auto own = links->identity()->cluster_map_id();
  return own != 0 ? own : std::mt19937_64(~seed)() | 1;
}

// The first groups wait for the expected hosts, so that no write is acknowledged by one disk alone.
std::string host_parts::why_unfounded() const {
  if (is_lone_newcomer()) {
    const auto stranger = links->identity()->stranger();
    if (stranger.empty()) return "the host is about to found a cluster";
    return stranger +
           " takes this empty host for one of its cluster. To be that, start it with `join`; to "
           "found another cluster, run `ctl init`";
  }
  if (!announcement || expect_hosts == 0) return "";
  if (replicas->count_records() > (replicas->find(system_group) ? 1 : 0)) return "";
  return why_new_cluster_is_unready(
      announcement->get(threads->now()).value_or(proto::Announcement()), expect_hosts);
}

std::string host_parts::why_unplaced() const {
  const auto standing = links->identity()->standing();
  if (standing && !standing->why_yielding().empty()) return standing->why_yielding();
  const auto why = why_unfounded();
  return why.empty() && announcement ? announcement->why_unready() : why;
}

}  // namespace troupe::planning
