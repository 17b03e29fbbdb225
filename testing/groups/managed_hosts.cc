#include "testing/groups/managed_hosts.h"

#include <algorithm>
#include <sstream>
#include <utility>

#include "absl/strings/str_cat.h"
#include "actors/hosts/host_vitals.h"
#include "actors/hosts/last_announcement.h"
#include "actors/hosts/placement/cluster_map_machine.h"
#include "caf/send.hpp"
#include "proto/trace.h"
#include "testing/simulator/cluster/host_site.h"

namespace troupe::sim {
namespace {

constexpr size_t wanted_voters = 3;

}  // namespace

managed_hosts::managed_hosts(const scenario& s, cluster& all) : cluster_(all) {
  all.before_end = [this] { stranger_.reset(); };
  for (const auto id : hosts_)
    if (id.value > cluster_options::first_hosts && chance_.chance(0.3)) all.at(id).switch_off();
  for (size_t number = 1; number <= s.other_groups; ++number) {
    const auto founders = members_of(chance_.between(1, cluster_options::first_hosts)).voters();
    all.add_group(name_of_further_group(number), founders);
  }
}

std::vector<further_group> managed_hosts::groups() const {
  std::vector<further_group> further;
  for (auto& g : cluster_.groups())
    if (!g.is_main()) further.push_back({&g});
  return further;
}

// -- the operator ---------------------------------------------------------------------------------

void managed_hosts::pursue() {
  start_founders();
  if (rollout_) rollout_->pursue();
  if (stranger_) stranger_->check(newest_cluster_map().id());
  if (chance_.chance(0.2)) send_orders();
  for (const auto& [name, group] : survey())
    for (const auto& [id, m] : group) check_voters(name, m);
}

// A founder that has missed its order may have learnt the group's name from another host since.
void managed_hosts::start_founders() {
  for (const auto& g : cluster_.groups())
    for (const auto id : g.first.voters()) {
      const auto* record = cluster_.host_at(id).record_of(g.name);
      if (!cluster_.lost_disk(id) && (record == nullptr || record->is_name_only()))
        cluster_.host_at(id).order(start_order(g, g.first));
    }
}

void managed_hosts::send_orders() {
  const auto cluster_map = newest_cluster_map();
  frames commands;
  proto::ClusterMapCommand command;
  command.set_pause(is_paused_);
  if (cluster_map.paused() != is_paused_) commands.add(command.SerializeAsString());
  for (const auto id : hosts_) {
    if (drained_.contains(id))
      command.set_drain(id.value);
    else
      command.set_undrain(id.value);
    if (!is_off(id) && is_drained(cluster_map, id) != drained_.contains(id))
      commands.add(command.SerializeAsString());
  }
  const auto& host = cluster_.host_at(chance_.one_of(hosts_)).handle();
  if (host && !commands.empty())
    caf::anon_send(host->server(),
                   propose{.commands = commands, .group = id_of_group(system_group)});
  if (!has_ended_changes_) return;
  const auto pinned = newest_announcement().pinned();
  for (const auto& name : pinned.groups()) send_wish(cluster_.find(name, 1), {});
}

void managed_hosts::send_wish(const group& g, const host_ids& voters) {
  proto::HostRequest request;
  auto& wish = *request.mutable_wish();
  wish.set_name(g.name);
  wish.set_generation(g.generation);
  wish.set_is_pinned(!voters.empty());
  for (const auto id : voters) wish.add_wished(id.value);
  cluster_.host_at(chance_.one_of(hosts_)).order(request);
}

void managed_hosts::change() {
  const auto id = chance_.one_of(hosts_);
  if (chance_.chance(0.4))
    for (const auto other : hosts_) cluster_.at(other).switch_on();
  if (chance_.chance(0.25)) cluster_.at(id).switch_off();
  if (chance_.chance(0.4)) drained_.clear();
  if (chance_.chance(0.4)) drained_.insert(chance_.one_of(hosts_));
  is_paused_ = chance_.chance(0.1);
  for (const auto& g : cluster_.groups()) {
    host_ids voters;
    while (voters.size() < wanted_voters) voters.insert(chance_.one_of(hosts_));
    if (chance_.chance(0.2)) send_wish(g, voters);
  }
}

// A replica that has failed needs a spare host.
void managed_hosts::end_changes() {
  for (const auto id : hosts_) cluster_.at(id).switch_on();
  while (drained_.size() > 1 || usable_hosts().size() <= wanted_voters)
    drained_.erase(drained_.begin());
  is_paused_ = false;
  has_ended_changes_ = true;
  const auto drain_all_but_three = [this] {
    while (usable_hosts().size() > wanted_voters) drained_.insert(*usable_hosts().rbegin());
  };
  const auto switch_off = [this] {
    off_ = drained_;
    for (const auto id : off_) cluster_.at(id).switch_off();
  };
  const auto roll_out = [this] {
    const auto usable = usable_hosts();
    rollout_.emplace(cluster_, std::vector(usable.begin(), usable.end()));
  };
  const auto grow = [this] {
    drained_.clear();
    for (const auto id : std::exchange(off_, {})) cluster_.at(id).switch_on();
  };
  if (const auto choice = chance_.below(4); choice == 0)
    changes_at_rest_ = {roll_out};
  else if (choice == 1)
    changes_at_rest_ = {drain_all_but_three, switch_off, roll_out, grow};
  changes_at_rest_.emplace_back([this] { lose_a_host(); });
}

bool managed_hosts::change_at_rest() {
  if (changes_at_rest_.empty()) return false;
  changes_at_rest_.front()();
  changes_at_rest_.pop_front();
  return true;
}

void managed_hosts::lose_a_host() {
  const auto lost = chance_.one_of(hosts_);
  TROUPE_EVENT(debug) << "SIM n" << lost << " is lost for good";
  off_.insert(lost);
  cluster_.at(lost).switch_off();
  if (chance_.chance(0.5)) stranger_.emplace(cluster_, lost);
}

// -- what the hosts have --------------------------------------------------------------------------

std::map<std::string, managed_hosts::replicas> managed_hosts::survey() const {
  std::map<std::string, replicas> found{{system_group, {}}};
  for (const auto& g : cluster_.groups()) found[g.name];
  for (const auto id : cluster_.up())
    for (const auto& r : host_vitals::replicas_of(cluster_.host_at(id).handle().value()))
      found[r.record.name()][id] = r.runs() ? r.node->metrics() : metrics();
  return found;
}

proto::Announcement managed_hosts::newest_announcement() const {
  proto::Announcement newest;
  for (const auto id : cluster_.up())
    if (const auto last = host_vitals::announcement_of(cluster_.host_at(id).handle().value());
        last && last->cluster_map().version() > newest.cluster_map().version())
      newest = *last;
  return newest;
}

void managed_hosts::check_voters(const std::string& group, const metrics& m) {
  if (m.members.empty() || m.members.joint() || !m.members_committed()) return;
  auto& history = voters_[group];
  history[m.members_at.index] = m.members.voters();
  const auto shrinks = [this](const auto& before, const auto& after) {
    const auto counts = [&](node_id id) {
      return after.second.contains(id) || !cluster_.lost_disk(id);
    };
    return std::ssize(after.second) < std::ranges::count_if(before.second, counts);
  };
  if (std::ranges::adjacent_find(history, shrinks) != history.end())
    cluster_.complain(group + " has fewer voters than before");
}

uint64_t managed_hosts::moves() const {
  uint64_t count = 0;
  for (const auto& [group, history] : voters_)
    for (auto next = std::next(history.begin()); next != history.end(); ++next)
      count += next->second != std::prev(next)->second ? 1 : 0;
  return count;
}

// All replicas are whole, and know the disks and addresses of each other.
bool managed_hosts::can_lose(node_id /*any*/) const {
  for (const auto& [name, group] : survey()) {
    if (group.size() != wanted_voters) return false;
    for (const auto& [id, m] : group) {
      const auto is_known = [&, &members = m.members](const auto& other) {
        return members.is_voter(other.first) && cluster_.finds(members, other.first) &&
               members.incarnation_of(other.first) != 0 && other.second.members == members;
      };
      if (m.members.nodes().size() != wanted_voters || !m.members_committed() ||
          !std::ranges::all_of(group, is_known))
        return false;
      if (name != system_group && !cluster_.find(name, 1).rules.seen().disks.at(id).intact())
        return false;
    }
  }
  return true;
}

// -- at rest --------------------------------------------------------------------------------------

managed_hosts::host_ids managed_hosts::usable_hosts() const {
  host_ids usable;
  for (const auto id : hosts_)
    if (!is_off(id) && !drained_.contains(id)) usable.insert(id);
  return usable;
}

size_t managed_hosts::count_zones(const host_ids& hosts) const {
  std::set<std::string> zones;
  for (const auto id : hosts) zones.insert(cluster_.options().zones.at(id));
  return zones.size();
}

std::string managed_hosts::obstacle_of(const replicas& group) const {
  host_ids holders;
  for (const auto& [id, m] : group) holders.insert(id);
  for (const auto& [id, m] : group)
    if (m.members.voters() != holders || m.members.nodes().size() != holders.size())
      return (std::ostringstream()
              << "has " << holders.size() << " replicas, and n" << id << " knows " << m.members)
          .str();
  if (holders.size() != wanted_voters) return absl::StrCat("has ", holders.size(), " replicas");
  if (!std::ranges::includes(usable_hosts(), holders)) return "is on a drained host";
  if (count_zones(holders) < std::min(wanted_voters, count_zones(usable_hosts())))
    return "is in too few zones";
  return "";
}

std::string managed_hosts::obstacle() const {
  if (rollout_ && !rollout_->obstacle().empty()) return rollout_->obstacle();
  std::map<node_id, size_t> load;
  for (const auto& [name, group] : survey()) {
    if (const auto why = obstacle_of(group); !why.empty()) return absl::StrCat(name, " ", why);
    for (const auto& [id, m] : group) ++load[id];
  }
  for (const auto a : usable_hosts())
    for (const auto b : usable_hosts())
      if (count_zones({a, b}) == 1 && load[a] >= load[b] + 2)
        return absl::StrCat("n", a.value, " has more replicas than n", b.value);
  const auto cluster_map = newest_cluster_map();
  for (const auto id : hosts_)
    if ((planning::find_host(cluster_map, id) == nullptr) != is_off(id))
      return absl::StrCat("the list of hosts is wrong about n", id.value);
  return "";
}

}  // namespace troupe::sim
