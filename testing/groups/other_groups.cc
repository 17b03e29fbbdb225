#include "testing/groups/other_groups.h"

#include <algorithm>
#include <utility>

#include "caf/typed_event_based_actor.hpp"
#include "proto/trace.h"
#include "testing/simulator/cluster/client.h"

namespace troupe::sim {
namespace {

constexpr std::chrono::seconds time_asleep(3);
// A slower disk would be taken for one that hangs, and keep its groups awake.
constexpr std::chrono::milliseconds slowest_disk_at_rest(100);

}  // namespace

other_groups::other_groups(const scenario& s, cluster& c) : scenario_(s), cluster_(c) {
  using namespace std::chrono_literals;
  if (s.cluster.is_managed()) managed_.emplace(c);
  for (size_t number = 1; number <= s.other_groups; ++number)
    plans_.emplace_back(c, "g" + std::to_string(number), some_hosts());
  for (const auto id : hosts_) disks_[id] = c.at(id).disks();
  c.others_can_lose = [this](node_id id) {
    if (managed_) return managed_->can_lose_a_disk();
    const auto is_known = [this](node_id host) {
      return disks_[host] == cluster_.at(host).disks();
    };
    return std::ranges::all_of(hosts_, is_known) &&
           std::ranges::all_of(plans_, [id](const auto& plan) { return plan.can_lose(id); });
  };
  every(50ms, &other_groups::pursue_plans);
  every(std::chrono::milliseconds(chance_.between(100, 600)), &other_groups::begin_a_burst);
  every(40ms, &other_groups::end_some_bursts);
  every(1s, &other_groups::transfer_a_leadership);
  if (managed_ || chance_.chance(0.5))
    every(managed_ ? 1000ms : 400ms, &other_groups::change_a_plan);
}

// -- time -----------------------------------------------------------------------------------------

instant other_groups::after(duration mean) {
  return cluster_.now() + chance_.between(mean / 10, 2 * mean);
}

void other_groups::every(duration mean, void (other_groups::*call)()) {
  agenda_.push_back({after(mean), mean, call});
}

instant other_groups::due() const { return std::ranges::min(agenda_, {}, &recurring::due).due; }

void other_groups::act() {
  for (auto& item : agenda_) {
    if (cluster_.now() < item.due) continue;
    item.due = after(item.mean);
    (this->*item.call)();
  }
}

void other_groups::stop() {
  agenda_.resize(1);  // pursue_plans
  if (managed_) managed_->end_trouble();
  std::ranges::fill(stopped_, true);
}

// -- the operator ---------------------------------------------------------------------------------

std::set<node_id> other_groups::some_hosts() {
  if (managed_) return members_of(chance_.between(1, cluster_options::first_hosts)).voters();
  const auto count = chance_.chance(0.7) ? 3 : chance_.between(1, hosts_.size());
  std::set<node_id> chosen;
  while (chosen.size() < std::min<size_t>(count, hosts_.size())) chosen.insert(any_host());
  return chosen;
}

// The replicas on a lost disk are removed first.
void other_groups::pursue_plans() {
  for (const auto& g : cluster_.groups()) cluster_.check(g);
  if (managed_) return managed_->pursue();
  for (const auto id : hosts_) {
    cluster_.host_at(id).order_main_replica();
    if (std::exchange(disks_[id], cluster_.at(id).disks()) == cluster_.at(id).disks()) continue;
    for (auto& plan : plans_)
      if (plan.hosts().contains(id)) plan.move(id, {});
  }
  for (auto& plan : plans_) plan.pursue();
}

void other_groups::change_a_plan() {
  if (managed_) return managed_->make_trouble();
  pursue_plans();
  auto& plan = chance_.one_of(plans_);
  if (!plan.is_done()) return;
  if (plan.is_removed()) {
    plan = placement_plan(cluster_, plan.of().name, some_hosts());
    return;
  }
  ++placements_;
  if (scenario_.removes_groups && chance_.chance(0.2)) {
    TROUPE_EVENT(debug) << "SIM " << plan.of().name << " is removed";
    return plan.remove();
  }
  const auto from = any_host(), to = any_host();
  const auto& has = plan.hosts();
  if (!has.contains(to))
    plan.move(has.contains(from) ? from : node_id(), to);
  else if (has.contains(from) && has.size() > 2)
    plan.move(from, {});
  else
    --placements_;
}

void other_groups::transfer_a_leadership() {
  const auto to = chance_.chance(0.5) ? any_host() : node_id();
  const auto group = chance_.one_of(plans_).of().id;
  cluster_.host_at(any_host()).order(transfer{to}, group);
}

// -- clients --------------------------------------------------------------------------------------

void other_groups::begin_a_burst() {
  const auto& plan = chance_.one_of(plans_);
  if (plan.is_removed()) return;
  for (auto left = chance_.between(1, 3); left > 0; --left) start_client(plan.of());
}

void other_groups::end_some_bursts() {
  for (auto& stopped : stopped_) stopped = stopped || chance_.chance(0.2);
}

void other_groups::start_client(group& g) {
  client_options o;
  o.stopped = &stopped_.emplace_back(false);
  o.number = stopped_.size();
  o.chance = &chance_;
  o.truth = &g.truth;
  o.most_open = scenario_.most_open;
  o.think_max = scenario_.think_max;
  o.patience = 5 * scenario_.slowest();
  o.padding_max = scenario_.padding_max;
  o.reads = scenario_.reads;
  for (const auto id : hosts_) o.links.emplace(id, cluster_.door(g, id));
  cluster_.keep(cluster_.system().spawn(client, std::move(o)));
}

// -- the end --------------------------------------------------------------------------------------

void other_groups::begin_to_rest() {
  for (const auto& [id, takes] : scenario_.slow_disks)
    if (takes.second > slowest_disk_at_rest) cluster_.slow_disk(id, {}, slowest_disk_at_rest);
  restless_at_ = cluster_.now();
  every(std::chrono::milliseconds(50), &other_groups::await_rest);
}

std::string other_groups::why_restless() const {
  for (const auto& plan : plans_) {
    if (auto why = plan.is_removed() ? "" : cluster_.why_restless(plan.of()); !why.empty())
      return why;
    if (!managed_ && !plan.is_done()) return "the plan for " + plan.of().name + " is not done";
  }
  return managed_ ? managed_->obstacle() : "";
}

void other_groups::await_rest() {
  if (!at_rest_.empty()) return await_service();
  if (auto why = why_restless(); !why.empty())
    obstacle_ = std::move(why), restless_at_ = cluster_.now();
  if (cluster_.now() < restless_at_ + time_asleep || (managed_ && managed_->lose_a_host())) return;
  for (const auto& plan : plans_)
    if (!plan.is_removed()) at_rest_[&plan.of()] = plan.of().truth.count(), start_client(plan.of());
  await_service();
}

// The oracles notice if these clients miss an acknowledged write.
void other_groups::await_service() {
  for (const auto& [g, before] : at_rest_)
    if (const auto& count = g->truth.count();
        count.ok_writes == before.ok_writes || count.ok_reads == before.ok_reads) {
      obstacle_ = g->name + " does not serve after its sleep";
      return;
    }
  is_done_ = true;
}

}  // namespace troupe::sim
