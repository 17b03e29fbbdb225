#include "testing/groups/simulation.h"

#include <algorithm>
#include <deque>

#include "proto/trace.h"
#include "testing/client.h"
#include "testing/groups/host_nemesis.h"
#include "testing/groups/placement_plan.h"

namespace troupe::sim {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

// Far more steps than any seed needs.
constexpr uint64_t most_steps = 20'000'000;
// A replica that is started again on a running host may have to wait for a sweep, every 30 s.
constexpr auto time_to_settle = seconds(90);
constexpr auto quiet_time = seconds(3);
// A slower disk would be taken for one that hangs, and keep its groups awake.
constexpr auto slowest_disk_at_rest = milliseconds(100);

// Faults are rarer than for a single group, so that groups fall asleep between them.
scenario choose(dice& chance) {
  auto s = choose_scenario(chance, chance.between(3, 5));
  choose_slow_disks(chance, s);
  const auto stretch = static_cast<int>(chance.between(1, 6));
  for (auto* mean : {&s.partitions, &s.crashes, &s.mean_downtime}) *mean *= stretch;
  s.trouble *= 2;
  s.cluster.segment_size = std::min(s.cluster.segment_size, KiB(16));
  s.cluster.padding = 10'000;
  s.operators = chance.below(2);
  s.order_every = milliseconds(400);
  return s;
}

fleet_options options_for(const scenario& s, dice& chance) {
  fleet_options o{s.cluster};
  o.journal = chance.chance(0.5) ? KiB(32) : KiB(256);
  o.balance_leaders = chance.chance(0.7);
  return o;
}

class simulation {
 public:
  explicit simulation(uint64_t seed)
      : chance_(seed),
        scenario_(choose(chance_)),
        fleet_(chance_, options_for(scenario_, chance_)) {
    TROUPE_EVENT(debug) << "SIM " << describe(scenario_);
  }

  report run() {
    begin();
    run_until(fleet_.now() + scenario_.trouble, [] { return false; });
    heal();
    await_rest();
    serve_again();
    return conclude();
  }

 private:
  // -- the first part --

  void begin() {
    fleet_.steps().set_impatience(scenario_.impatience);
    fleet_.net().set_weather(scenario_.weather_);
    for (const auto& [id, takes] : scenario_.slow_disks)
      fleet_.at(id).slow_disk(takes.first, takes.second);
    start_hosts();
    for (auto left = chance_.between(2, 6); left > 0; --left)
      plans_.emplace_back(fleet_, "g" + std::to_string(left), some_hosts());
    nemesis_.plan(events_);
    events_.every(milliseconds(50), [this] { pursue_plans(); });
    events_.every(milliseconds(chance_.between(100, 600)), [this] { burst(); });
    events_.every(milliseconds(40), [this] { end_a_burst(); });
    events_.every(seconds(1), [this] { transfer_a_leadership(); });
    if (scenario_.operators == 0) return;
    events_.every(scenario_.order_every, [this] { change_a_plan(); });
    if (chance_.chance(0.5)) events_.every(seconds(1), [this] { wipe_a_disk(); });
  }

  void start_hosts() {
    for (const auto id : fleet_.ids()) fleet_.at(id).start();
  }

  void pursue_plans() {
    for (auto& plan : plans_) plan.pursue();
  }

  node_id any_host() { return chance_.one_of(fleet_.ids()); }

  std::set<node_id> some_hosts() {
    const auto count = chance_.chance(0.7) ? 3 : chance_.between(1, fleet_.ids().size());
    std::set<node_id> chosen;
    while (chosen.size() < count) chosen.insert(any_host());
    return chosen;
  }

  void change_a_plan() {
    auto& plan = chance_.one_of(plans_);
    if (!plan.is_done()) return;
    if (plan.is_removed()) {
      plan = placement_plan(fleet_, plan.of().name, some_hosts());
      return;
    }
    if (chance_.chance(0.2)) {
      TROUPE_EVENT(debug) << "SIM " << plan.of().name << " is removed";
      return plan.remove();
    }
    const auto from = any_host(), to = any_host();
    const auto& has = plan.hosts();
    if (!has.contains(to))
      plan.move(has.contains(from) ? from : node_id(), to);
    else if (has.contains(from) && has.size() > 2)
      plan.move(from, {});
  }

  void wipe_a_disk() {
    const auto victim = any_host();
    const auto survives = [&](const placement_plan& plan) { return plan.can_lose(victim); };
    if (!std::ranges::all_of(plans_, survives)) return;
    fleet_.at(victim).wipe();
    for (auto& plan : plans_)
      if (plan.hosts().contains(victim)) plan.move(victim, {});
  }

  void transfer_a_leadership() {
    const auto to = chance_.chance(0.5) ? any_host() : node_id();
    const auto group = chance_.one_of(plans_).of().id;
    fleet_.at(any_host()).order(transfer{to}, group);
  }

  // -- clients --

  void burst() {
    const auto& plan = chance_.one_of(plans_);
    if (plan.is_removed()) return;
    for (auto left = chance_.between(1, 3); left > 0; --left) start_client(plan.of());
  }

  void start_client(group& g) {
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
    for (const auto id : fleet_.ids()) o.links.emplace(id, fleet_.door(g, id));
    fleet_.keep(fleet_.system().spawn(client, std::move(o)));
  }

  void end_a_burst() {
    for (auto& stopped : stopped_) stopped = stopped || chance_.chance(0.2);
  }

  // -- the second part --

  void heal() {
    TROUPE_EVENT(debug) << "SIM all is well again";
    events_.clear();
    std::ranges::fill(stopped_, true);
    nemesis_.heal();
    fleet_.steps().set_impatience(0);
    for (const auto& [id, takes] : scenario_.slow_disks)
      if (takes.second > slowest_disk_at_rest) fleet_.at(id).slow_disk({}, slowest_disk_at_rest);
    events_.every(milliseconds(50), [this] { start_hosts(), pursue_plans(); });
  }

  std::string why_restless() {
    for (const auto& plan : plans_) {
      auto why = plan.is_removed() ? "" : fleet_.why_restless(plan.of());
      if (!why.empty()) return why;
      if (!plan.is_done()) return "the plan for " + plan.of().name + " is not carried out";
    }
    return "";
  }

  void await_rest() {
    std::string why;
    auto since = fleet_.now();
    const bool rests = run_until(since + time_to_settle, [&] {
      if (auto found = why_restless(); !found.empty()) why = std::move(found), since = fleet_.now();
      return fleet_.now() >= since + quiet_time;
    });
    if (!rests) fleet_.complain("no rest although all is well: " + why);
  }

  // The oracles notice if these clients miss an acknowledged write.
  void serve_again() {
    for (const auto& plan : plans_) {
      if (plan.is_removed()) continue;
      const auto& count = plan.of().truth.count();
      const auto before = count;
      start_client(plan.of());
      const bool serves = run_until(fleet_.now() + seconds(20), [&] {
        return count.ok_writes > before.ok_writes && count.ok_reads > before.ok_reads;
      });
      stopped_.back() = true;
      if (!serves) fleet_.complain(plan.of().name + " does not serve after its sleep");
    }
  }

  // Runs until `limit`, or until `enough`; false when the limit came first.
  template <class Enough>
  bool run_until(instant limit, Enough enough) {
    while (fleet_.failure().empty() && fleet_.now() < limit) {
      fleet_.step(std::min(limit, events_.due()));
      if (fleet_.steps().steps() > most_steps) fleet_.complain("it does not come to an end");
      if (fleet_.now() < events_.due()) continue;
      // An event comes some messages after its time, not at the moment when all actors wait.
      for (auto left = chance_.below(60); left > 0; --left) fleet_.step(fleet_.now());
      events_.act();
      for (const auto& g : fleet_.groups()) fleet_.check(g);
      if (enough()) return true;
    }
    return false;
  }

  report conclude() {
    auto r = fleet_.counts();
    for (const auto& g : fleet_.groups()) {
      fleet_.check(g);
      const auto& count = g.truth.count();
      r.operations += count.begun, r.refused += count.refused, r.unknown += count.unknown;
      r.ok_writes += count.ok_writes, r.ok_reads += count.ok_reads;
      r.committed += g.rules.seen().committed.size();
      r.elections += g.rules.elections(), r.installs += g.rules.installs();
      r.rots += g.rules.rots(), r.regained += g.rules.regained();
    }
    r.failure = fleet_.failure();
    r.scenario = describe(scenario_);
    r.trace = fleet_.steps().trace_hash();
    r.steps = fleet_.steps().steps();
    r.virtual_ms = static_cast<uint64_t>(fleet_.now().time_since_epoch() / milliseconds(1));
    return r;
  }

  dice chance_;
  const scenario scenario_;
  std::deque<bool> stopped_;  // for each client
  fleet fleet_;
  std::vector<placement_plan> plans_;
  agenda events_{fleet_};
  host_nemesis nemesis_{scenario_, fleet_};
};

}  // namespace

report simulate_groups(uint64_t seed) { return simulation(seed).run(); }

runner_options group_runner_options() {
  runner_options o;
  o.run = simulate_groups;
  o.replay = "bazel run //testing/groups:simulate -- --verbose --seed=";
  return o;
}

}  // namespace troupe::sim
