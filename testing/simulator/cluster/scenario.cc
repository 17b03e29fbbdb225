#include "testing/simulator/cluster/scenario.h"

#include <algorithm>
#include <sstream>

namespace troupe::sim {
namespace {

using std::chrono::microseconds;
using std::chrono::milliseconds;

template <class T>
T any_of(dice& chance, std::initializer_list<T> values) {
  return values.begin()[chance.below(values.size())];
}

// Short timeouts: elections follow each other quickly, so more of them coincide with each other and
// with faults.
constexpr core::timing hasty{milliseconds(40), milliseconds(80), milliseconds(12)};

leader_limits choose_limits(dice& chance) {
  leader_limits l;
  l.batch = any_of(chance, {byte_count(300), KiB(1), MiB(1)});
  l.under_way = any_of(chance, {KiB(2), MiB(1), MiB(256)});
  l.rounds = any_of<size_t>(chance, {1, 2, 8});
  l.replication.request = any_of(chance, {byte_count(1), KiB(1), MiB(1)});
  l.replication.window = any_of(chance, {KiB(1), KiB(8), MiB(8)});
  l.replication.requests = any_of<size_t>(chance, {1, 2, 16});
  return l;
}

weather choose_weather(dice& chance) {
  weather w;
  w.loss = any_of(chance, {0.0, 0.005, 0.03, 0.1});
  w.duplication = any_of(chance, {0.0, 0.02, 0.2});
  w.long_delay = any_of(chance, {0.0, 0.01, 0.05, 0.15});
  w.unreachable = any_of(chance, {0.0, 0.5});
  w.recode = 0.1;
  w.delay_max = any_of<duration>(chance, {microseconds(200), milliseconds(2), milliseconds(15)});
  w.long_delay_max =
      any_of<duration>(chance, {milliseconds(60), milliseconds(300), milliseconds(1500)});
  return w;
}

// Leaders change before their entries get far, and logs diverge and converge: the situation of
// figure 8 of the paper.
void make_restless(dice& chance, scenario& s) {
  s.cluster.timing = hasty;
  s.cluster.limits.batch = byte_count(300);
  s.cluster.limits.rounds = 8;
  s.cluster.limits.replication.request = byte_count(1);
  s.cluster.limits.replication.requests = any_of<size_t>(chance, {1, 2});
  s.weather_.delay_max = any_of<duration>(chance, {milliseconds(2), milliseconds(15)});
  s.think_max = milliseconds(10);
  s.trouble = milliseconds(8000);
  s.partitions = any_of<duration>(chance, {milliseconds(50), milliseconds(100)});
  s.crashes = any_of<duration>(chance, {duration(0), milliseconds(300)});
  s.mean_downtime = milliseconds(50);
}

// Clocks run at different rates: up to the drift that leases allow, or far beyond; then no client
// trusts a lease.
void choose_clocks(dice& chance, scenario& s) {
  struct rates {
    double slowest, fastest;
  };
  const auto chosen = any_of<rates>(chance, {{1, 1}, {1, 1}, {0.8, 1.25}, {0.5, 2}, {0.1, 10}});
  s.cluster.slowest = chosen.slowest;
  s.cluster.fastest = chosen.fastest;
  const double drift = chosen.fastest / chosen.slowest;
  if (drift > 4) return;
  s.cluster.limits.clock_drift = drift;
  for (int i = 0; i < 2; ++i) s.reads.push_back(read_mode::lease);
}

// Logs keep hardly any entries, so a node that was away for a moment needs a snapshot.
void choose_compaction(dice& chance, scenario& s) {
  auto& c = s.cluster.compaction;
  c.snapshot_after_entries = any_of<uint64_t>(chance, {1, 5, 30});
  c.keep_entries = any_of<uint64_t>(chance, {0, 0, 0, 3});
  c.compression = any_of<uint32_t>(chance, {0, 0, 1});
  c.send_rate = any_of(chance, {byte_count(0), byte_count(0), byte_count(500'000)});
}

// Up to eight nodes, of which one to seven vote at a time.
void choose_members(dice& chance, scenario& s) {
  auto& c = s.cluster;
  c.nodes = chance.between(1, 8);
  c.voters = chance.between(1, std::min<size_t>(c.nodes, 5));
  const auto first = first_members(c).voters();
  auto quorum = any_quorum(chance, {first.begin(), first.end()});
  if (chance.chance(0.3) && quorum.check(c.mode).ok()) c.quorum = std::move(quorum);
  c.genesis_again = false;
  c.limits.caught_up_within = any_of<uint64_t>(chance, {0, 10, 5000});
  s.operators = any_of<size_t>(chance, {0, 1, 1, 2});
  s.order_every =
      any_of<duration>(chance, {milliseconds(50), milliseconds(150), milliseconds(600)});
  if (s.operators != 0)
    s.wipes = any_of<duration>(chance, {duration(0), milliseconds(300), milliseconds(1000)});
}

std::vector<node_id> one_some_or_all(dice& chance, const scenario& s) {
  const double others = any_of(chance, {0.0, 0.5, 1.0});
  const auto one = chance.between(1, s.cluster.nodes);
  std::vector<node_id> chosen;
  for (uint64_t id = 1; id <= s.cluster.nodes; ++id)
    if (id == one || chance.chance(others)) chosen.emplace_back(id);
  return chosen;
}

}  // namespace

scenario choose_scenario(dice& chance, size_t nodes) {
  scenario s;
  s.cluster.nodes = nodes != 0 ? nodes : any_of<size_t>(chance, {3, 3, 5});
  s.cluster.mode = chance.chance(0.6) ? core::vote_mode::advanced : core::vote_mode::standard;
  if (chance.chance(0.6)) s.cluster.timing = hasty;
  s.cluster.limits = choose_limits(chance);
  s.cluster.genesis = chance.chance(0.5);
  s.cluster.segment_size = any_of(chance, {KiB(2), KiB(16), KiB(256)});
  s.weather_ = choose_weather(chance);
  s.impatience = any_of(chance, {0.0, 0.002, 0.02});
  s.clients = chance.between(2, 5);
  s.most_open = chance.between(1, 4);
  s.think_max = any_of<duration>(chance, {milliseconds(10), milliseconds(40)});
  s.padding_max = any_of<size_t>(chance, {10, 300});
  s.trouble = chance.between(milliseconds(2000), milliseconds(8000));
  s.partitions = any_of<duration>(
      chance, {duration(0), milliseconds(80), milliseconds(250), milliseconds(900)});
  s.crashes = any_of<duration>(
      chance, {duration(0), milliseconds(100), milliseconds(300), milliseconds(1200)});
  s.disk_faults = any_of<duration>(chance, {duration(0), duration(0), milliseconds(900)});
  s.mean_downtime = any_of<duration>(chance, {milliseconds(50), milliseconds(600)});
  if (chance.chance(0.25)) make_restless(chance, s);
  choose_clocks(chance, s);
  if (nodes == 0 && chance.chance(0.8)) choose_members(chance, s);
  s.rots = any_of<duration>(chance, {duration(0), milliseconds(300), milliseconds(1000)});
  if (chance.chance(0.45)) choose_compaction(chance, s);
  return s;
}

void choose_slow_disks(dice& chance, scenario& s) {
  s.disk_hangs = chance.chance(0.2);
  if (!chance.chance(0.3)) return;
  // One batch after another would take minutes.
  s.cluster.limits.replication = {};
  const auto typical = milliseconds(1) * (1 << chance.below(12));
  for (const auto id : one_some_or_all(chance, s)) s.slow_disks[id] = {typical / 2, typical * 2};
}

// The room for a few segments, of which the header takes half. The policy asks for no snapshot so
// early, unless the seed does. No operator changes the members: a node that joins may get more
// entries than its disk takes before it learns that they are committed.
void choose_small_disks(dice& chance, scenario& s) {
  if (!chance.chance(0.3) || s.operators != 0) return;
  s.cluster.segment_size = KiB(8);
  s.cluster.padding = 3000;
  // Entries that are not committed cannot make way for a snapshot.
  s.cluster.limits.under_way = KiB(2);
  s.rots = {};  // the repair of a log needs as much room again
  auto& policy = s.cluster.compaction;
  if (policy.snapshot_after_entries == 0) policy = {};
  for (const auto id : one_some_or_all(chance, s))
    s.small_disks[id] = any_of(chance, {KiB(96), KiB(128), KiB(192)});
  if (s.disk_faults == duration(0) && chance.chance(0.5)) s.disk_faults = milliseconds(900);
}

void choose_moves(dice& chance, scenario& s) {
  if (chance.chance(0.3)) s.moves = any_of(chance, {0.1, 0.5, 1.0});
}

// A copy is known to be old once its node has started again. One whose cluster has moved on to
// other addresses would never hear of that.
void choose_mistakes(dice& chance, scenario& s) {
  if (!chance.chance(0.6) || s.moves > 0) return;
  s.mistakes = milliseconds(20);
  if (s.operators != 0 && chance.chance(0.3)) s.cluster.voters = 1, s.cluster.quorum = {};
  if (s.crashes == duration(0)) s.crashes = milliseconds(1200);
}

// A paused leader may send a request that is older than any delay, which tells a copy nothing.
void choose_pauses(dice& chance, scenario& s) {
  if (chance.chance(0.4) && s.mistakes == duration(0)) s.pauses = milliseconds(900);
}

// Faults are rarer, so that groups fall asleep between them. A small disk has that much room for
// each group.
void choose_hosts(dice& chance, scenario& s) {
  auto& c = s.cluster;
  c.hosts = true;
  c.journal = any_of(chance, {KiB(32), KiB(256)});
  c.balance_leaders = chance.chance(0.7);
  c.segment_size = std::min(c.segment_size, KiB(16));
  c.padding = std::min<size_t>(c.padding, 10'000);
  s.other_groups = chance.between(1, 4);
  const auto stretch = static_cast<int>(chance.between(1, 4));
  for (auto* mean : {&s.partitions, &s.crashes, &s.mean_downtime}) *mean *= stretch;
  for (auto& [id, size] : s.small_disks)
    size = byte_count(size.value * (1 + s.other_groups) + 2 * c.journal.value);
}

// A move takes longer than an election, so the faults last longer, and the clients are slower.
void choose_managed_hosts(dice& chance, scenario& s) {
  auto& c = s.cluster;
  c.nodes = std::max<size_t>(c.nodes, chance.between(4, 6));
  c.voters = chance.between(1, cluster_options::first_hosts);
  c.quorum = {};
  c.genesis = true, c.genesis_again = false;
  const auto zones = chance.between(1, 4);
  for (node_id id(1); id.value <= c.nodes; id = id.next())
    c.zones[id] = std::to_string(chance.below(zones));
  s.operators = 0;
  s.wipes = any_of<duration>(chance, {duration(0), milliseconds(1000)});
  for (auto* time : {&s.trouble, &s.think_max, &s.partitions, &s.crashes}) *time *= 3;
  for (auto& [id, size] : s.small_disks) size += KiB(96).value;  // for the system group
}

// With a small cache, running nodes read their logs too. Data is destroyed only in the seeds that
// have corruption.
void choose_disk_errors(dice& chance, scenario& s) {
  if (!chance.chance(0.3)) return;
  s.cluster.log_cache = KiB(1);
  s.read_errors = any_of<duration>(chance, {milliseconds(100), milliseconds(500)});
  if (s.rots == duration(0)) return;
  s.bad_blocks = any_of<duration>(chance, {duration(0), milliseconds(300), milliseconds(1000)});
  s.misdirections = any_of<duration>(chance, {milliseconds(200), milliseconds(600)});
}

duration scenario::slowest() const {
  duration slowest{0};
  for (const auto& [id, takes] : slow_disks) slowest = std::max(slowest, takes.second);
  return slowest;
}

std::string describe(const scenario& s) {
  const auto ms = [](duration d) { return std::chrono::duration_cast<milliseconds>(d).count(); };
  std::ostringstream out;
  out << s.cluster.nodes << (s.cluster.is_managed() ? " managed" : "")
      << (s.cluster.hosts ? " hosts, " : " nodes, ") << first_members(s.cluster) << " at first, "
      << s.operators << " operators, "
      << (s.cluster.mode == core::vote_mode::advanced ? "advanced" : "standard") << " votes, loss "
      << s.weather_.loss << ", duplication " << s.weather_.duplication << ", long delay "
      << s.weather_.long_delay << " up to " << ms(s.weather_.long_delay_max) << " ms, request "
      << s.cluster.limits.replication.request << " B, partitions " << ms(s.partitions)
      << ", crashes " << ms(s.crashes) << ", disk faults " << ms(s.disk_faults) << ", wipes "
      << ms(s.wipes) << ", rots " << ms(s.rots) << ", read errors " << ms(s.read_errors)
      << ", bad blocks " << ms(s.bad_blocks) << ", misdirected writes " << ms(s.misdirections)
      << ", pauses " << ms(s.pauses) << ", mistakes " << ms(s.mistakes) << ", snapshots after "
      << s.cluster.compaction.snapshot_after_entries << ", clocks " << s.cluster.slowest << " to "
      << s.cluster.fastest << ", " << s.slow_disks.size() << " slow disks up to " << ms(s.slowest())
      << " ms, " << (s.disk_hangs ? "one hangs, " : "") << s.small_disks.size()
      << " small disks, moves " << s.moves << ", for " << ms(s.trouble) << " ms";
  return out.str();
}

}  // namespace troupe::sim
