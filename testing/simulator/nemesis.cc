#include "testing/simulator/nemesis.h"

#include <algorithm>

#include "proto/trace.h"
#include "testing/simulator/cluster/rot.h"
#include "testing/simulator/losses.h"

namespace troupe::sim {
namespace {

constexpr instant never = instant::max();

}  // namespace

nemesis::nemesis(const scenario& s, cluster& c, const judge& seen, network& net, mistakes& made,
                 dice& chance, instant now)
    : scenario_(s), cluster_(c), seen_(seen), net_(net), mistakes_(made), chance_(chance) {
  const auto plan = [&](duration scenario::*mean, void (nemesis::*action)()) {
    return timer{mean, action, after(now, s.*mean)};
  };
  // A seed's run depends on the order of the draws: restarts are planned here, but happen last.
  timers_ = {plan(&scenario::partitions, &nemesis::partition),
             plan(&scenario::crashes, &nemesis::crash),
             plan(&scenario::disk_faults, &nemesis::fault_disk),
             plan(&scenario::wipes, &nemesis::wipe_disk),
             plan(&scenario::rots, &nemesis::rot),
             plan(&scenario::pauses, &nemesis::pause),
             plan(&scenario::mistakes, &nemesis::make_a_mistake)};
  const auto restarts = plan(&scenario::mean_downtime, &nemesis::restart);
  timers_.push_back(plan(&scenario::read_errors, &nemesis::fail_a_read));
  timers_.push_back(plan(&scenario::bad_blocks, &nemesis::spoil_a_block));
  timers_.push_back(plan(&scenario::misdirections, &nemesis::misdirect_a_write));
  timers_.push_back(restarts);
}

instant nemesis::after(instant now, duration mean) {
  return mean == duration::zero() ? never : now + chance_.between(mean / 10, 2 * mean);
}

instant nemesis::due() const { return std::ranges::min(timers_, {}, &timer::due).due; }

void nemesis::act(instant now) {
  for (auto& t : timers_) {
    if (now < t.due) continue;
    (this->*t.action)();
    t.due = after(now, scenario_.*t.mean);
  }
}

void nemesis::stop() {
  for (auto& t : timers_) t.due = never;
  for (const auto id : cluster_.ids()) cluster_.at(id).fail_read(0);
  mistakes_.stop();
  net_.heal();
  for (const auto id : cluster_.up()) {
    auto& one = cluster_.at(id);
    one.break_disk(0), one.give_room(), one.stall_disk(false), one.freeze(false);
  }
  if (cluster_.options().fastest == cluster_.options().slowest) return;
  cluster_.set_clocks_right();
  for (const auto id : cluster_.up()) cluster_.kill(id);
}

// -- links ----------------------------------------------------------------------------------------

void nemesis::partition() {
  net_.heal();
  const auto ids = cluster_.ids();
  auto leaders = cluster_.leading();
  // Leaders are hit more often than other nodes.
  const auto victim = !leaders.empty() && chance_.chance(0.5) ? chance_.one_of(leaders)
                                                              : ids[chance_.below(ids.size())];
  cut_links(ids, victim);
}

void nemesis::cut_links(const std::vector<node_id>& ids, node_id victim) {
  const auto kind = chance_.below(7);
  TROUPE_EVENT(debug) << "SIM partition of kind " << kind << " around n" << victim;
  switch (kind) {
    case 0:
      break;  // no fault for a while
    case 1:   // cut off, in one direction or both
    case 2:
    case 3:
      for (const auto id : ids) {
        if (kind != 2) net_.cut(victim, id);
        if (kind != 3) net_.cut(id, victim);
      }
      break;
    case 4:    // two sides
    case 5: {  // and a bridge that reaches both
      std::map<node_id, bool> side;
      for (const auto id : ids) side[id] = chance_.chance(0.5);
      for (const auto a : ids)
        for (const auto b : ids)
          if (side[a] != side[b] && (kind == 4 || (a != victim && b != victim))) net_.cut(a, b);
      break;
    }
    case 6:  // any directions
      for (const auto a : ids)
        for (const auto b : ids)
          if (chance_.chance(0.25)) net_.cut(a, b);
  }
}

// -- processes and disks --------------------------------------------------------------------------

void nemesis::crash() {
  auto up = cluster_.up();
  if (up.empty()) return;
  auto leaders = cluster_.leading();
  const bool all = chance_.chance(0.05);
  const auto victim =
      !leaders.empty() && chance_.chance(0.4) ? chance_.one_of(leaders) : chance_.one_of(up);
  for (const auto id : up) {
    if (!all && id != victim) continue;
    const auto kind = chance_.below(4);
    if (kind == 0)
      cluster_.kill(id);
    else if (kind == 1)
      cluster_.cut_power_soon(id);
    else
      cluster_.cut_power(id);
  }
}

void nemesis::fault_disk() {
  auto up = cluster_.up();
  if (up.empty()) return;
  const auto victim = chance_.one_of(up);
  TROUPE_EVENT(debug) << "SIM the disk of n" << victim << " gets worse, or all have room again";
  if (chance_.chance(0.4))
    cluster_.break_disk(victim, 0.05);
  else if (chance_.chance(0.5))
    cluster_.fill_disk(victim);
  else
    for (const auto id : up) cluster_.give_room(id);
}

void nemesis::wipe_disk() {
  const auto victim = any_node();
  if (can_lose(cluster_, seen_.seen(), victim)) cluster_.wipe(victim);
}

node_id nemesis::any_node() {
  const auto all = cluster_.ids();
  return chance_.one_of(all);
}

const group& nemesis::any_group() {
  const bool is_any = cluster_.options().hosts && chance_.chance(0.5);
  return is_any ? chance_.one_of(cluster_.groups()) : cluster_.main();
}

// A node's files become corrupt only once before the node reads them: after two such places it may
// be unknown where the log begins.
bool nemesis::may_damage(node_id victim, const group& g) const {
  if (g.rules.seen().disks.at(victim).rotten) return false;
  // Nobody could send the entries to a node that moved and forgot whom to tell.
  const auto& members = g.rules.seen().members;
  return !members.contains(victim) || cluster_.finds(members, victim);
}

void nemesis::rot() {
  const auto victim = any_node();
  if (cluster_.at(victim).files().has_bad_sectors()) return;
  if (cluster_.options().hosts && chance_.chance(0.2))
    return void(cluster_.at(victim).rot_shared_files(/*is_unreadable=*/false));
  const auto& g = any_group();
  if (!may_damage(victim, g)) return;
  const auto kind = chance_.below(3);
  if (kind == 0 && g.is_main()) rot_somewhere(victim);
  if (kind == 1) rot_an_entry(victim, g);
  if (kind == 2) rot_the_state(victim, g);
}

// This may destroy everything on that disk.
void nemesis::rot_somewhere(node_id victim) {
  if (can_lose(cluster_, seen_.seen(), victim)) cluster_.rot(victim);
}

void nemesis::rot_an_entry(node_id victim, const group& g) {
  const auto& log = g.rules.seen().disks.at(victim).log;
  if (log.empty()) return;
  const auto b = log[chance_.below(log.size())];
  if (can_spoil(g.rules.seen(), victim, *b)) cluster_.rot_entry(victim, b->first_index(), g);
}

void nemesis::rot_the_state(node_id victim, const group& g) {
  if (can_spoil_state(g.rules.seen(), victim)) cluster_.rot_snapshot(victim, g);
}

// A running node reads seldom, and a start takes dozens of calls.
void nemesis::fail_a_read() {
  auto& victim = cluster_.at(any_node());
  victim.fail_read(chance_.between(1, victim.is_up() ? 4 : 100));
}

// A disk has one bad block at a time. Its errors spread over a folio of up to 64 KiB.
void nemesis::spoil_a_block() {
  auto& victim = cluster_.at(any_node());
  if (victim.files().has_bad_sectors()) return victim.rescue_bad_blocks();
  victim.fail_read(0);  // the search for a block would use it up
  victim.files().set_folio_size(storage::memory_sector_size << chance_.below(8));
  const auto& g = any_group();
  if (cluster_.options().hosts && chance_.chance(0.2))
    return void(victim.rot_shared_files(/*is_unreadable=*/true));
  if (!may_damage(victim.id(), g)) return;
  if (can_spoil_state(g.rules.seen(), victim.id()) && chance_.chance(0.4))
    cluster_.spoil_snapshot_block(victim.id(), g);
  else
    spoil_a_log_block(victim.id(), g);
}

void nemesis::spoil_a_log_block(node_id victim, const group& g) {
  auto all = cluster_.extents_after_power_cut(victim, g);
  std::erase_if(all, [](const extent& e) { return e.what == extent::kind::snapshot; });
  const auto sector = all.empty() ? std::nullopt : any_sector_of(chance_.one_of(all), chance_);
  const auto is_lost = [&](const extent& e) {
    return e.entries && e.overlaps(*sector) && !can_spoil(g.rules.seen(), victim, *e.entries);
  };
  if (sector && std::ranges::none_of(all, is_lost))
    cluster_.spoil_log_block(victim, g, *sector, all, any_sector_fault(chance_));
}

void nemesis::misdirect_a_write() {
  const auto victim = any_node();
  const auto& g = any_group();
  if (cluster_.at(victim).files().has_bad_sectors() || !may_damage(victim, g)) return;
  const auto all = cluster_.extents_after_power_cut(victim, g);
  const auto may_spoil = [&](const extent& e) {
    if (e.what == extent::kind::batch) return can_spoil(g.rules.seen(), victim, *e.entries);
    return e.what != extent::kind::snapshot || can_spoil_state(g.rules.seen(), victim);
  };
  std::vector<extent> of_batches, others;
  for (const auto& e : all)
    if (may_spoil(e)) (e.what == extent::kind::batch ? of_batches : others).push_back(e);
  if (of_batches.empty() && others.empty()) return;
  const auto any_extent = [&] {
    const bool is_batch = others.empty() || (!of_batches.empty() && chance_.chance(0.6));
    return chance_.one_of(is_batch ? of_batches : others);
  };
  const misdirected_write write{any_extent(), any_extent()};
  const bool misses = write.from.path != write.to.path || write.from.offset != write.to.offset;
  const auto is_lost = [&](const extent& e) { return write.hits(e) && !may_spoil(e); };
  if (write.from.size == 0 || !misses || std::ranges::any_of(all, is_lost)) return;
  cluster_.misdirect(victim, g, write, all);
  ++misdirected_writes_;
}

// A process is stopped, or its disk stalls; or all go on.
void nemesis::pause() {
  const auto all = cluster_.ids();
  const auto victim = chance_.one_of(all);
  const auto kind = chance_.below(4);
  TROUPE_EVENT(debug) << "SIM pause of kind " << kind << " at n" << victim;
  if (kind == 0) return cluster_.freeze(victim, true);
  if (kind == 1) return cluster_.stall_disk(victim, true);
  for (const auto id : all) cluster_.stall_disk(id, false), cluster_.freeze(id, false);
}

void nemesis::restart() {
  for (const auto id : cluster_.down())
    if (chance_.chance(0.6)) {
      if (chance_.chance(0.05)) cluster_.cut_power_soon(id);
      if (scenario_.moves > 0 && chance_.chance(scenario_.moves) &&
          can_move(cluster_, seen_.seen(), id))
        cluster_.move(id);
      cluster_.start(id);
    }
}

}  // namespace troupe::sim
