#include "testing/simulator/simulation.h"

#include <algorithm>
#include <optional>
#include <sstream>

#include "caf/send.hpp"
#include "proto/trace.h"
#include "testing/groups/other_groups.h"
#include "testing/simulator/cluster/admin.h"
#include "testing/simulator/cluster/client.h"
#include "testing/simulator/losses.h"
#include "testing/simulator/nemesis.h"

namespace troupe::sim {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

// Far more steps than any seed needs.
constexpr uint64_t most_steps = 20'000'000;
// After the last fault all nodes agree within this time, and the time of so many writes of the
// slowest disk.
constexpr auto time_to_settle = seconds(60);
constexpr int writes_to_settle = 50;
// After that no node deposes the leader; every node has time to start an election.
constexpr auto quiet_time = seconds(2);
// After this time every order has arrived, and was carried out or given up.
constexpr auto orders_last = seconds(4);

scenario choose(dice& chance, uint64_t seed, const simulation_options& o, guests* visitors) {
  auto s = choose_scenario(chance, o.nodes);
  dice more(~seed);
  choose_slow_disks(more, s);
  choose_small_disks(more, s);
  choose_moves(more, s);
  choose_mistakes(more, s);
  choose_pauses(more, s);
  if (o.hosts || o.managed) choose_hosts(more, s);
  if (o.managed) choose_managed_hosts(more, s);
  // Some guests rely on nodes that never start again.
  if (visitors == nullptr) choose_disk_errors(more, s);
  s.cluster.machines_on_disk = o.machines_on_disk;
  if (visitors == nullptr) return s;
  // A replica that is wrongly found to have diverged halts, so the nodes do not come to one state.
  s.cluster.check_interval = 4 * s.cluster.timing.lease() + 10 * s.slowest();
  visitors->adapt(s, dice(seed ^ 0xc10c));
  return s;
}

class simulation {
 public:
  simulation(uint64_t seed, const simulation_options& o)
      : guests_(o.guests ? o.guests() : nullptr),
        chance_(seed),
        scenario_(choose(chance_, seed, o, guests_.get())),
        judge_(scenario_.cluster.mode, scenario_.cluster.nodes, first_members(scenario_.cluster),
               o.harm_only),
        truth_([this](const std::string& what) { judge_.complain(what); }),
        scheduler_(chance_,
                   [this](caf::actor_system_config& config) {
                     if (guests_) guests_->prepare(config);
                   }),
        net_(chance_, [this](node_id id, group_id g) { return cluster_.judge_of(id, g); }),
        cluster_(scheduler_, net_, judge_, truth_, chance_, scenario_.cluster),
        mistakes_(scenario_, cluster_, judge_, chance_),
        nemesis_(scenario_, cluster_, judge_, net_, mistakes_, chance_, scheduler_.now()) {
    TROUPE_EVENT(debug) << "SIM " << describe(scenario_);
    scheduler_.set_impatience(scenario_.impatience);
    net_.set_weather(scenario_.weather_);
  }

  report run() {
    for (const auto& [id, size] : scenario_.small_disks) cluster_.limit_disk(id, size);
    for (const auto id : cluster_.ids()) cluster_.start(id);
    for (const auto& [id, takes] : scenario_.slow_disks)
      cluster_.slow_disk(id, takes.first, takes.second);
    if (scenario_.cluster.hosts) others_.emplace(scenario_, cluster_);
    start_clients();
    start_operators();
    if (guests_)
      guests_->begin({scenario_, scheduler_, net_, cluster_, judge_, chance_, calm_, stopped_});
    suffer();
    if (good()) settle();
    if (good() && others_ && !given_up_) let_others_rest();
    return conclude();
  }

 private:
  bool good() const { return judge_.failure().empty(); }

  std::map<node_id, peer_actor> links_of(uint64_t from) {
    std::map<node_id, peer_actor> links;
    for (const auto id : cluster_.ids())
      links.emplace(id, cluster_.link(endpoint{node_id(from), 0}, id));
    return links;
  }

  void start_clients() {
    for (uint64_t number = 1; number <= scenario_.clients; ++number) {
      client_options o;
      o.number = number;
      o.chance = &chance_;
      o.truth = &truth_;
      o.stopped = &stopped_;
      o.most_open = scenario_.most_open;
      o.think_max = scenario_.think_max;
      o.patience = scenario_.syncs_per_request * scenario_.slowest();
      o.padding_max = scenario_.padding_max;
      o.reads = scenario_.reads;
      o.links = links_of(100 + number);
      clients_.push_back(scheduler_.system().spawn(client, std::move(o)));
    }
  }

  void start_operators() {
    for (uint64_t number = 1; number <= scenario_.operators; ++number) {
      admin_options o;
      o.chance = &chance_;
      o.links = links_of(200 + number);
      o.believes = [this] { return look(); };
      o.heard = [this](const order& wanted, const admin_reply& r) { check_answer(wanted, r); };
      o.calm = &calm_;
      o.think = scenario_.order_every;
      clients_.push_back(scheduler_.system().spawn(admin, std::move(o)));
    }
  }

  // Operators believe what the newest leader says.
  outlook look() const {
    outlook o;
    o.mode = scenario_.cluster.mode;
    o.present = cluster_.ids();
    o.members = judge_.seen().members;
    o.address = [this](node_id id) { return cluster_.address(id); };
    for (const auto id : cluster_.leading()) {
      const auto* leading = cluster_.leadership_of(id);
      if (leading == nullptr || leading->elected().leader < o.leader) continue;
      o.leader = leading->elected().leader;
      o.members = leading->members();
      o.members_at = leading->members_at();
    }
    o.lost = lost_members(judge_.seen(), o.members);
    o.astray = astray_members(cluster_, judge_.seen(), o.members);
    return o;
  }

  // If an operator is told that an order was carried out, the order made sense and its result is
  // committed.
  void check_answer(const order& wanted, const admin_reply& r) {
    if (r.code != raft_errc::none) return;
    if (wanted.senseless) judge_.complain("an operator is told it is done: " + describe(wanted));
    if (judge_.seen().committed.size() < r.at.index.value)
      judge_.complain("an operator is told it is done, and it is not committed: " +
                      describe(wanted));
    if (std::holds_alternative<change_members>(wanted.command)) ++changes_;
    if (std::holds_alternative<transfer>(wanted.command)) ++transfers_;
  }

  // Runs until `limit`, or until `enough`; false when the limit came first.
  template <class Enough>
  bool run_until(instant limit, Enough enough) {
    while (good() && scheduler_.now() < limit) {
      step(std::min({limit, nemesis_.due(), others_ ? others_->due() : limit}));
      if (enough()) return true;
      if (scheduler_.steps() > most_steps) judge_.complain("it does not come to an end");
    }
    return false;
  }

  void step(instant limit) {
    cluster_.step(limit);
    if (others_) others_->act();
    mistakes_.observe();
    if (!scenario_.cluster.genesis && scheduler_.now() >= initialize_at_) initialize_some();
    if (scheduler_.now() < nemesis_.due()) return;
    // The fault comes some messages after its time, not at the moment when all actors wait.
    if (patience_ == 0) patience_ = 1 + chance_.below(60);
    if (--patience_ == 0) nemesis_.act(scheduler_.now());
  }

  // The call is idempotent, so it goes to any node at any time, unless the node lost its disk. It
  // does not travel over the network, where a late one could arrive after the disk was lost.
  void initialize_some() {
    initialize_at_ = scheduler_.now() + chance_.between(milliseconds(20), milliseconds(400));
    const auto ids = cluster_.ids();
    const auto id = ids[chance_.below(ids.size())];
    const auto server = net_.current(id).server;
    initialize m{first_members(scenario_.cluster)};
    m.group = cluster_.main().id;
    if (server && !cluster_.lost_disk(id)) caf::anon_send(server, std::move(m));
  }

  void suffer() {
    run_until(scheduler_.now() + scenario_.trouble, [] { return false; });
  }

  // Guests need the time and the newest machine version, which may wait until a leader has heard
  // every member.
  bool awaits_all_members(node_id leader) {
    const auto machine = cluster_.at(leader).find(cluster_.main().id)->handle().metrics().machine;
    return !cluster_.machine_of(leader).time() || machine.version < machine.offer.supported.newest;
  }

  // All faults end. Then one leader serves, all members reach the same state, and nothing changes
  // any more.
  void settle() {
    TROUPE_EVENT(debug) << "SIM all is well again";
    nemesis_.stop();
    if (others_) others_->stop();
    calm_ = true;
    const auto calm_since = scheduler_.now();
    net_.set_weather({});
    scheduler_.set_impatience(0);
    restart_at_ = scheduler_.now();
    const auto before = truth_.count();
    const auto configs = look().members.configs();
    auto hangs = scenario_.disk_hangs ? hang_a_disk() : node_id();
    // A leader waits so long for its disk, if no follower has shown that its own is quicker.
    const duration hung = hangs ? core::timing::slowest_disk : duration(0);
    const auto limit = scheduler_.now() + time_to_settle + writes_to_settle * scenario_.slowest() +
                       hung + scenario_.time_for_backlog;
    const bool works = restart_until(limit, [&] {
      const bool all_up =
          std::ranges::all_of(cluster_.down(), [&](auto id) { return id == hangs; });
      if (!served_since(before) || !all_up || cluster_.leading().size() != 1) return false;
      if (guests_ && hangs && awaits_all_members(cluster_.leading().front()))
        cluster_.stall_disk(std::exchange(hangs, {}), false);
      return !guests_ || guests_->served();
    });
    // A change that was under way may have left no quorum without that disk, even before it
    // commits.
    const bool changed = std::ranges::any_of(in_force(cluster_, judge_.seen()),
                                             [&](const auto& m) { return m.configs() != configs; });
    given_up_ = !works && hangs && changed && !can_serve_without(hangs);
    if (hangs) cluster_.stall_disk(hangs, false);
    if (given_up_) return;
    if (!works) return give_up("no leader serves although all is well");
    stopped_ = true;
    const auto no_orders = scenario_.operators == 0 ? scheduler_.now() : calm_since + orders_last;
    const auto quiet = [&] {
      return truth_.open() == 0 && (!guests_ || guests_->at_rest()) &&
             scheduler_.now() >= no_orders;
    };
    if (!restart_until(limit, [&] { return quiet() && agreed(); }))
      return give_up("the nodes do not come to the same state");
    if (guests_) guests_->inspect();
    const auto leader = look().leader;
    run_until(scheduler_.now() + quiet_time, [] { return false; });
    // The leader registers the start of a node when a slow disk has written an entry.
    const bool agrees = restart_until(limit + quiet_time, [&] { return agreed(); });
    if (good() && (!may_take_over(leader, look().leader) || !agrees))
      complain("the leader is deposed although nothing is wrong");
  }

  // Without faults, a leader transfers its leadership only for balance, for a move, or to a fast
  // disk when its own has taken longer than a lease. One flush may have to wait for a few syncs.
  bool may_take_over(leader_id leader, leader_id next) const {
    if (next == leader || scenario_.cluster.balance_leaders || scenario_.cluster.is_managed())
      return true;
    const auto& slow = scenario_.slow_disks;
    const auto shortest_lease = scenario_.cluster.timing.lease() / scenario_.cluster.fastest;
    return slow.contains(leader.node) && !slow.contains(next.node) &&
           4 * scenario_.slowest() >= shortest_lease;
  }

  // Each further group of the hosts falls asleep, stays so, and serves again afterwards.
  void let_others_rest() {
    others_->begin_to_rest();
    // Each change that the operator makes at rest gets the whole time.
    while (good() && !others_->are_done()) {
      const auto changes = others_->changes_at_rest();
      const auto goes_on = [&] {
        return others_->are_done() || others_->changes_at_rest() > changes;
      };
      if (!restart_until(scheduler_.now() + other_groups::time_to_rest, goes_on) && good())
        judge_.complain("no rest although all is well: " + others_->obstacle());
    }
  }

  // A cluster serves without the disk of a node that it could lose, unless a voter needs that disk
  // for a repair: even a learner may have the only intact copy.
  bool can_serve_without(node_id id) const {
    return can_lose(cluster_, judge_.seen(), id) && can_recover(cluster_, judge_.seen(), id);
  }

  node_id hang_a_disk() {
    for (const auto id : cluster_.up()) {
      if (!can_serve_without(id)) continue;
      cluster_.stall_disk(id, true);
      return id;
    }
    return {};
  }

  // Whether clients wrote, and read in every mode.
  bool served_since(const oracle::totals& before) const {
    const auto& count = truth_.count();
    const auto reads = [](const oracle::totals& t, read_mode mode) {
      const auto it = t.ok_reads_by.find(mode);
      return it == t.ok_reads_by.end() ? 0 : it->second;
    };
    return count.ok_writes > before.ok_writes &&
           std::ranges::all_of(scenario_.reads, [&](read_mode mode) {
             return reads(count, mode) > reads(before, mode);
           });
  }

  // Only now the content of all disks is known, because some unsynced writes may have survived.
  void give_up(const std::string& why) {
    given_up_ = good() && !can_recover(cluster_, judge_.seen());
    if (!given_up_) complain(why);
  }

  void complain(const std::string& what) {
    std::ostringstream text;
    text << what << ": " << look().members << ", ";
    for (const auto id : cluster_.up())
      text << "n" << id << " has applied " << cluster_.machine_of(id).last().position << ", ";
    judge_.complain(text.str() + std::to_string(truth_.applied()) + " anywhere, " +
                    std::to_string(cluster_.leading().size()) + " leaders, " +
                    std::to_string(cluster_.down().size()) + " down, " +
                    std::to_string(truth_.open()) + " open requests");
  }

  // As run_until, and restarts the nodes that are down. A planned fault may stop one after the
  // faults have ended, and a host may exit only at the first probe of a disk that has failed.
  template <class Enough>
  bool restart_until(instant limit, Enough enough) {
    return run_until(limit, [&] {
      if (scheduler_.now() >= restart_at_) {
        restart_at_ = scheduler_.now() + milliseconds(50);
        for (const auto id : cluster_.down()) cluster_.start(id);
      }
      return enough();
    });
  }

  // There is one leader, and every member has the whole state and the same membership.
  bool agreed() {
    if (!cluster_.down().empty() || cluster_.leading().size() != 1) return false;
    if (mistakes_.impostor_runs()) return false;
    const auto* leading = cluster_.leadership_of(cluster_.leading().front());
    if (leading == nullptr || !leading->settled()) return false;
    const auto& handle = cluster_.handle_of(cluster_.leading().front());
    if (!leading->active(scheduler_.now()) && !handle.board()->read(&metrics::asleep)) return false;
    const auto& members = leading->members();
    return !members.joint() && members.is_voter(leading->elected().leader.node) &&
           std::ranges::all_of(members.nodes(), [&](const auto& member) {
             const auto id = member.first;
             return cluster_.machine_of(id).last() == truth_.last() &&
                    cluster_.members_at(id) == members;
           });
  }

  report conclude() {
    if (guests_) guests_->leave();
    for (auto& c : clients_) caf::anon_send_exit(c, caf::exit_reason::kill);
    clients_.clear();
    const auto& count = truth_.count();
    for (const auto& g : cluster_.groups()) cluster_.check(g);
    report r;
    r.failure = judge_.failure();
    r.scenario = describe(scenario_);
    r.trace = scheduler_.trace_hash();
    r.steps = scheduler_.steps();
    r.virtual_ms = static_cast<uint64_t>(scheduler_.now().time_since_epoch() / milliseconds(1));
    r.operations = count.begun;
    r.ok_writes = count.ok_writes;
    r.ok_reads = count.ok_reads;
    r.refused = count.refused;
    r.unknown = count.unknown;
    r.guests_answers = guests_ ? guests_->answers() : 0;
    r.committed = judge_.seen().committed.size();
    r.elections = judge_.elections();
    r.crashes = judge_.crashes();
    r.changes = changes_;
    r.transfers = transfers_;
    r.placements = others_ ? others_->placements() : 0;
    r.wipes = judge_.seen().lost.size();
    for (const auto& g : cluster_.groups()) {
      r.rots += g.rules.rots();
      r.installs += g.rules.installs();
      r.regained += g.rules.regained();
    }
    for (const auto id : cluster_.ids()) {
      r.read_errors += cluster_.at(id).read_errors();
      r.bad_block_reads += cluster_.at(id).bad_block_reads();
    }
    r.misdirected_writes = nemesis_.misdirected_writes();
    const auto& made = mistakes_.count();
    r.clones = made.clones;
    r.rollbacks = made.rollbacks;
    r.wiped_founders = made.founders;
    r.restores = made.restores;
    r.earlier_clusters = made.earlier_clusters;
    r.refused_directories = made.refused;
    r.given_up = given_up_ ? 1 : 0;
    return r;
  }

  const std::unique_ptr<guests> guests_;  // null: there are none
  dice chance_;
  scenario scenario_;
  judge judge_;
  oracle truth_;
  scheduler scheduler_;
  network net_;
  std::vector<caf::actor> clients_;
  bool stopped_ = false;
  bool calm_ = false;
  bool given_up_ = false;
  uint64_t changes_ = 0, transfers_ = 0;
  uint64_t patience_ = 0;
  instant initialize_at_, restart_at_;
  std::optional<other_groups> others_;  // of hosts
  cluster cluster_;                     // destroyed before those above, because it ends the actors
  mistakes mistakes_;
  nemesis nemesis_;
};

}  // namespace

report simulate(uint64_t seed, const simulation_options& o) { return simulation(seed, o).run(); }

}  // namespace troupe::sim
