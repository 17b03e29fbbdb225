#include "testing/groups/other_groups.h"

#include <algorithm>
#include <utility>

#include "caf/typed_event_based_actor.hpp"
#include "testing/groups/managed_hosts.h"
#include "testing/groups/manual_operator.h"
#include "testing/simulator/cluster/client.h"
#include "testing/simulator/cluster/host_site.h"

namespace troupe::sim {
namespace {

constexpr std::chrono::seconds time_asleep(3);
// A slower disk would be taken for one that hangs, and keep its groups awake.
constexpr std::chrono::milliseconds slowest_disk_at_rest(100);

std::unique_ptr<host_operator> make_operator(const scenario& s, cluster& c) {
  if (s.cluster.is_managed()) return std::make_unique<managed_hosts>(s, c);
  return std::make_unique<manual_operator>(s, c);
}

}  // namespace

other_groups::other_groups(const scenario& s, cluster& c)
    : scenario_(s), cluster_(c), operator_(make_operator(s, c)) {
  using namespace std::chrono_literals;
  c.others_can_lose = [this](node_id id) { return operator_->can_lose(id); };
  every(50ms, &other_groups::pursue_plans);
  every(std::chrono::milliseconds(chance_.between(100, 600)), &other_groups::begin_a_burst);
  every(40ms, &other_groups::end_some_bursts);
  every(1s, &other_groups::transfer_a_leadership);
  if (const auto mean = operator_->draw_change_interval())
    every(*mean, &other_groups::change_a_plan);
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
  operator_->end_changes();
  std::ranges::fill(stopped_, true);
}

// -- the operator ---------------------------------------------------------------------------------

void other_groups::pursue_plans() {
  for (const auto& g : cluster_.groups()) cluster_.check(g);
  operator_->pursue();
}

void other_groups::change_a_plan() {
  pursue_plans();
  operator_->change();
}

void other_groups::transfer_a_leadership() {
  const auto to = chance_.chance(0.5) ? any_host() : node_id();
  const auto group = any_group().of->id;
  cluster_.host_at(any_host()).order(transfer{to}, group);
}

// -- clients --------------------------------------------------------------------------------------

void other_groups::begin_a_burst() {
  const auto chosen = any_group();
  if (chosen.is_removed) return;
  for (auto left = chance_.between(1, 3); left > 0; --left)
    start_client(*chosen.of, scenario_.slowest());
}

void other_groups::end_some_bursts() {
  for (auto& stopped : stopped_) stopped = stopped || chance_.chance(0.2);
}

void other_groups::start_client(group& g, duration slowest_sync) {
  client_options o;
  o.stopped = &stopped_.emplace_back(false);
  o.number = stopped_.size();
  o.chance = &chance_;
  o.truth = &g.truth;
  o.most_open = scenario_.most_open;
  o.think_max = scenario_.think_max;
  o.patience = scenario_.syncs_per_request * slowest_sync;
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

std::vector<group*> other_groups::live_groups() const {
  std::vector<group*> live;
  for (const auto& [g, is_removed] : operator_->groups())
    if (!is_removed) live.push_back(g);
  return live;
}

std::string other_groups::why_restless() const {
  for (auto* g : live_groups())
    if (auto why = cluster_.why_restless(*g); !why.empty()) return why;
  return operator_->obstacle();
}

void other_groups::await_rest() {
  if (!at_rest_.empty()) return await_service();
  if (auto why = why_restless(); !why.empty()) {
    obstacle_ = std::move(why);
    restless_at_ = cluster_.now();
  }
  if (cluster_.now() < restless_at_ + time_asleep) return;
  if (operator_->change_at_rest()) {
    ++changes_at_rest_;
    restless_at_ = cluster_.now();
    return;
  }
  for (auto* g : live_groups()) {
    at_rest_[g] = g->truth.count();
    // A request to a host that is lost for good takes its whole deadline.
    start_client(*g, slowest_disk_at_rest);
  }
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
