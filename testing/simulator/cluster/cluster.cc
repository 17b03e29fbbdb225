#include "testing/simulator/cluster/cluster.h"

#include <algorithm>
#include <sstream>

#include "actors/protocol/leader/leader.h"
#include "actors/protocol/server/server.h"
#include "caf/send.hpp"
#include "caf/typed_event_based_actor.hpp"
#include "proto/check.h"
#include "proto/trace.h"
#include "storage/durable/vote_file.h"
#include "testing/simulator/cluster/faulty_link.h"
#include "testing/simulator/cluster/host_site.h"
#include "testing/simulator/cluster/inside.h"
#include "testing/simulator/cluster/node_site.h"
#include "testing/simulator/cluster/rot.h"

namespace troupe::sim {

log_time true_time(instant now) {
  constexpr uint64_t begin = 1'700'000'000'000;
  return log_time(begin) +
         static_cast<uint64_t>(now.time_since_epoch() / std::chrono::milliseconds(1));
}

core::timing on_clock(const core::timing& t, double rate) {
  const auto scaled = [rate](duration d) {
    return duration(static_cast<int64_t>(static_cast<double>(d.count()) / rate));
  };
  return {scaled(t.election_timeout_min), scaled(t.election_timeout_max),
          scaled(t.heartbeat_interval)};
}

core::membership members_of(size_t nodes) {
  std::map<node_id, std::string> addresses;
  for (uint64_t id = 1; id <= nodes; ++id) addresses.emplace(node_id(id), address_of(node_id(id)));
  return core::membership::of_majority(std::move(addresses));
}

core::membership first_members(const cluster_options& o) {
  const auto first = members_of(o.voters == 0 ? o.nodes : o.voters);
  return o.quorum.children().empty() ? first : core::membership({o.quorum}, first.nodes());
}

cluster::cluster(scheduler& s, network& net, dice& chance, cluster_options options)
    : scheduler_(s), net_(net), chance_(chance), options_(std::move(options)) {
  if (options_.slowest != options_.fastest) net_.hide_leases();
  for (node_id id(1); id.value <= options_.nodes; id = id.next())
    if (options_.hosts)
      sites_[id] = std::make_unique<host_site>(id, *this);
    else
      sites_[id] = std::make_unique<node_site>(id, *this);
}

cluster::cluster(scheduler& s, network& net, judge& observer, oracle& truth, dice& chance,
                 cluster_options options)
    : cluster(s, net, chance, std::move(options)) {
  groups_.emplace_back(options_.hosts ? "main" : "", first_members(options_), observer, truth);
}

// Requests that wait for an answer in a link keep the link alive.
cluster::~cluster() {
  before_end();
  for (auto& [id, one] : sites_) one->end();
  for (const auto& client : clients_) caf::anon_send_exit(client, caf::exit_reason::kill);
  if (options_.hosts) scheduler_.drain();  // their actors may still open links
  for (const auto& link : links_) caf::anon_send_exit(link, caf::exit_reason::kill);
  clients_.clear(), links_.clear(), doors_.clear();
  scheduler_.drain();
}

// -- running --------------------------------------------------------------------------------------

void cluster::step(instant limit) {
  assign_new_actors({});
  const auto ran = scheduler_.step(limit);
  const auto owner = ran < owners_.size() ? owners_[ran] : node_id();
  assign_new_actors(owner);
  // Some actors do not end their process when a call to the file system fails.
  for (auto& [id, one] : sites_)
    if (one->is_up() && one->files().power_is_off()) one->cut_power();
  if (owner) at(owner).observe(ran, scheduler_.last_name());
  if (trusts_leases_ && has_main()) check_lease_reads(owner);
}

// A thread of the program may read at any moment. Only a commit or a step of its own node can make
// such a read stale.
void cluster::check_lease_reads(node_id ran) {
  const auto commits = main().rules.seen().committed.size();
  const bool is_new = std::exchange(checked_commits_, commits) != commits;
  for (const auto& [id, one] : sites_) {
    const auto* r = is_new || id == ran ? replica_of(main(), id) : nullptr;
    const auto index =
        r != nullptr && r->has_started() ? r->handle().try_lease_read() : std::nullopt;
    if (index && index->value < commits)
      complain("n" + std::to_string(id.value) + " allows a stale read under its lease");
  }
}

// Links stand for the network, which goes on while a process is paused.
void cluster::assign_new_actors(node_id owner) {
  for (auto actor = owners_.size(); actor <= system().latest_actor_id(); ++actor) {
    owners_.push_back(new_links_.erase(actor) != 0 ? node_id() : owner);
    if (owners_.back()) at(owner).adopt(actor);
  }
}

void cluster::let_evaluations_take_time() {
  scheduler_.allow_spending([](caf::scheduled_actor& actor) {
    if (std::string_view(actor.name()) != "state_machine") return false;
    const auto* next = actor.peek_at_next_mailbox_element();
    return next != nullptr && next->content().match_elements<visit>();
  });
}

node_id cluster::running_site() const {
  const auto actor = scheduler_.last_actor();
  const auto owner = actor < owners_.size() ? owners_[actor] : node_id();
  return owner && at(owner).runs(actor) ? owner : node_id();
}

void cluster::complain(const std::string& what) {
  if (has_main()) return main().rules.complain(what);
  if (!failure_.empty()) return;
  failure_ = what;
  TROUPE_EVENT(debug) << "BROKEN: " << what;
}

void cluster::check(const group& g) {
  if (!g.is_main() && !g.rules.failure().empty()) complain(g.name + ": " + g.rules.failure());
}

// -- sites ----------------------------------------------------------------------------------------

host_site& cluster::host_at(node_id id) const {
  TROUPE_CHECK(options_.hosts, "the sites run hosts");
  return static_cast<host_site&>(at(id));
}

std::vector<node_id> cluster::ids() const {
  std::vector<node_id> all;
  for (const auto& [id, one] : sites_) all.push_back(id);
  return all;
}

std::vector<node_id> cluster::up() const {
  auto all = ids();
  std::erase_if(all, [&](node_id id) { return !is_up(id); });
  return all;
}

std::vector<node_id> cluster::down() const {
  auto all = ids();
  std::erase_if(all, [&](node_id id) { return is_up(id); });
  return all;
}

// -- corruption -----------------------------------------------------------------------------------

std::string cluster::snapshot_dir(node_id id, const group& g) const {
  return storage::snapshots_of(at(id).dir_of(g));
}

bool cluster::rot(node_id id) {
  cut_power(id);
  if (!flip_durable_byte(at(id).files(), log_dir(id, main()), chance_)) return false;
  TROUPE_EVENT(debug) << "SIM the log of n" << id << " is corrupt";
  return main().rules.on_rotted(id, {}), true;
}

bool cluster::rot_entry(node_id id, log_index entry, const group& g) {
  cut_power(id);
  if (!flip_byte_of_entry(at(id).files(), log_dir(id, g), entry, chance_)) return false;
  TROUPE_EVENT(debug) << "SIM entry " << entry << " in " << log_dir(id, g) << " of n" << id
                      << " is corrupt";
  return g.rules.on_rotted(id, entry), true;
}

bool cluster::rot_header(node_id id) {
  cut_power(id);
  if (!flip_byte_of_header(at(id).files(), log_dir(id, main()), chance_)) return false;
  TROUPE_EVENT(debug) << "SIM the log of n" << id << " is corrupt";
  return main().rules.on_rotted(id, {}), true;
}

bool cluster::rot_snapshot_of_running(node_id id) {
  return flip_byte_of_snapshot(at(id).files(), snapshot_dir(id, main()), chance_);
}

bool cluster::rot_snapshot(node_id id, const group& g) {
  cut_power(id);
  if (!flip_byte_of_snapshot(at(id).files(), snapshot_dir(id, g), chance_)) return false;
  TROUPE_EVENT(debug) << "SIM " << snapshot_dir(id, g) << " of n" << id << " is corrupt";
  return g.rules.on_state_rotted(id), true;
}

bool cluster::lose_snapshot(node_id id) {
  cut_power(id);
  if (!remove_snapshot(at(id).files(), snapshot_dir(id, main()))) return false;
  TROUPE_EVENT(debug) << "SIM the snapshot of n" << id << " is gone";
  return main().rules.on_state_rotted(id), true;
}

bool cluster::spoil_snapshot_block(node_id id, const group& g) {
  if (!spoil_block_of_snapshot(at(id).files(), snapshot_dir(id, g), chance_)) return false;
  TROUPE_EVENT(debug) << "SIM " << snapshot_dir(id, g) << " of n" << id << " has a bad block";
  return g.rules.on_state_rotted(id), true;
}

void cluster::spoil_log_block(node_id id, const group& g, const extent& sector,
                              const std::vector<extent>& all, storage::sector_fault kind) {
  if (!at(id).files().spoil_sector(sector.path, sector.offset, kind)) return;
  TROUPE_EVENT(debug) << "SIM " << sector.path << " of n" << id << " has a bad block at "
                      << sector.offset;
  for (const auto& e : all) {
    if (e.what != extent::kind::batch || !e.overlaps(sector)) continue;
    g.rules.on_rotted(id, e.entries->first_index());
    if (kind == storage::sector_fault::flaky) g.rules.on_flaky(id, e.entries->last());
  }
}

std::vector<extent> cluster::extents_after_power_cut(node_id id, const group& g) {
  cut_power(id);
  return extents_in(at(id).files(), at(id).dir_of(g), chance_);
}

void cluster::misdirect(node_id id, const group& g, const misdirected_write& write,
                        const std::vector<extent>& all) {
  TROUPE_EVENT(debug) << "SIM a write of n" << id << " for " << write.from.path << " at "
                      << write.from.offset << " has landed in " << write.to.path << " at "
                      << write.to.offset;
  write.apply(at(id).files());
  for (const auto& e : all) {
    if (!write.hits(e)) continue;
    if (e.what == extent::kind::batch) g.rules.on_rotted(id, e.entries->first_index());
    if (e.what == extent::kind::snapshot) g.rules.on_state_rotted(id);
  }
}

// -- links ----------------------------------------------------------------------------------------

peer_actor cluster::open_link(const endpoint& from, node_id to, const std::string& address) {
  links_.emplace_back(system().spawn(faulty_link, &net_, from, to, address));
  new_links_.insert(links_.back().id());
  return links_.back();
}

peer_actor cluster::dial(const endpoint& from, node_id to, const std::string& address) {
  for (const auto& [id, one] : sites_)
    if (net_.address(id) == address) return open_link(from, id, address);
  return open_link(from, address == net_.address(elsewhere(to)) ? elsewhere(to) : to, address);
}

peer_actor cluster::link(const endpoint& from, node_id to, const std::string& address) {
  const auto opened = open_link(from, to, address);
  return options_.hosts ? addressed_to(main().id, opened) : opened;
}

peer_actor cluster::door(const group& g, node_id to) {
  constexpr node_id clients(100);
  auto& shared = doors_[to];
  if (!shared) shared = open_link({clients, 0}, to, {});
  return addressed_to(g.id, shared);
}

// -- groups ---------------------------------------------------------------------------------------

core::membership cluster::genesis_of(node_id id) const {
  const bool told = options_.genesis && (options_.genesis_again || !lost_disk(id));
  return told && main().first.contains(id) ? main().first : core::membership();
}

storage::durable_options cluster::storage_options(node_id id) const {
  storage::durable_options o;
  o.dir = at(id).dir_of(main());
  o.node = id;
  o.incarnation = id.value << 8 | at(id).disks();
  o.log = {{options_.segment_size, KiB(1)}, options_.log_cache};
  o.cut_damage = true;
  return o;
}

group& cluster::add_group(const std::string& name, const std::set<node_id>& founders) {
  uint64_t generation = 1;
  for (auto& g : groups_)
    if (g.name == name) g.replaced = true, ++generation;
  std::map<node_id, std::string> addresses;
  for (const auto id : founders) addresses[id] = address(id);
  return groups_.emplace_back(name, generation, core::membership::of_majority(addresses),
                              options_.mode, options_.nodes);
}

group& cluster::find(const std::string& name, uint64_t generation) {
  return *std::ranges::find_if(
      groups_, [&](const group& g) { return g.generation == generation && g.name == name; });
}

judge* cluster::judge_of(node_id id, group_id group) {
  if (!options_.hosts) return &main().rules;
  // The journal may still answer for a replica that has exited.
  const auto* r = has(id) ? at(id).last_replica(group) : nullptr;
  return r == nullptr ? nullptr : &r->of().rules;
}

replica* cluster::replica_of(const group& g, node_id on) const {
  auto* r = on ? at(on).find(g.id) : nullptr;
  return r != nullptr && &r->of() == &g ? r : nullptr;
}

node_id cluster::leader_of(const group& g) const {
  leader_id newest;
  for (const auto& [id, one] : sites_)
    if (const auto* r = replica_of(g, id); r != nullptr && r->current_leader())
      newest = std::max(newest, r->metrics().leader);
  return newest.node;
}

std::string cluster::why_restless(const group& g) const {
  const auto leader = leader_of(g);
  if (!leader) return g.name + " has no leader";
  const auto led = replica_of(g, leader)->metrics();
  for (const auto& [id, member] : led.members.nodes()) {
    const auto at_host = [&, id = id](const char* what) {
      return (std::ostringstream() << g.name << " on n" << id << ' ' << what << "; n" << leader
                                   << " leads " << led.members)
          .str();
    };
    const auto* r = replica_of(g, id);
    if (r == nullptr) return at_host("does not run");
    const auto m = r->metrics();
    if (m.leader != led.leader) return at_host("does not know its leader");
    if (m.applied != led.last.index || r->machine().last() != g.truth.last())
      return at_host("is behind");
    if (!m.asleep) return at_host("is awake");
  }
  return "";
}

// -- the main group -------------------------------------------------------------------------------

std::vector<node_id> cluster::leading() const {
  std::map<caf::actor_id, node_id> leaders;
  for (const auto& [id, one] : sites_)
    if (const auto* r = one->last_replica(main().id))
      for (const auto actor : r->leaders()) leaders[actor] = id;
  std::vector<node_id> all;
  all.reserve(leaders.size());
  for (const auto& [actor, id] : leaders) all.push_back(id);
  return all;
}

const server* cluster::server_of(node_id id) const {
  const auto* r = at(id).last_replica(main().id);
  return r == nullptr ? nullptr : r->inner();
}

const core::acceptor& cluster::voter_of(node_id id) const { return *server_of(id)->protocol(); }

core::membership cluster::members_at(node_id id) const {
  return server_of(id) == nullptr ? core::membership() : server_of(id)->members();
}

leader_actor cluster::leader_of(node_id id) const {
  return server_of(id) == nullptr ? leader_actor() : server_of(id)->current_leader();
}

const core::leadership* cluster::leadership_of(node_id id) const {
  const auto actor = leader_of(id);
  const auto* leading = actor ? inside<leader>(actor) : nullptr;
  return leading == nullptr ? nullptr : &leading->protocol();
}

}  // namespace troupe::sim
