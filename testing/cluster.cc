#include "testing/cluster.h"

#include <algorithm>

#include "actors/leader/leader.h"
#include "actors/server/server.h"
#include "caf/actor_cast.hpp"
#include "caf/send.hpp"
#include "caf/typed_event_based_actor.hpp"
#include "proto/check.h"
#include "proto/trace.h"
#include "testing/faulty_link.h"
#include "testing/inside.h"
#include "testing/rot.h"

namespace troupe::sim {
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

cluster::cluster(scheduler& s, network& net, judge& observer, oracle& truth, dice& chance,
                 cluster_options options)
    : scheduler_(s),
      net_(net),
      observer_(observer),
      truth_(truth),
      chance_(chance),
      options_(std::move(options)) {
  for (uint64_t id = 1; id <= options_.nodes; ++id) nodes_[node_id(id)];
}

cluster::~cluster() {
  for (auto& [id, n] : nodes_) end(id, n);
  // Requests that wait for an answer in a link keep the link alive.
  for (auto& link : links_) caf::anon_send_exit(link, caf::exit_reason::kill);
  links_.clear();
  scheduler_.drain();
}

// -- life -----------------------------------------------------------------------------------------

peer_actor cluster::link(const endpoint& from, node_id to, const std::string& address) {
  return links_.emplace_back(scheduler_.system().spawn(faulty_link, &net_, from, to, address));
}

// An invented address leads to the node that it is given for.
peer_actor cluster::dial(const endpoint& from, node_id to, const std::string& address) {
  for (const auto& [id, n] : nodes_)
    if (net_.address(id) == address) return link(from, id, address);
  return link(from, address == net_.address(elsewhere(to)) ? elsewhere(to) : to, address);
}

log_time true_time(instant now) {
  constexpr uint64_t begin = 1'700'000'000'000;
  return log_time(begin) +
         static_cast<uint64_t>(now.time_since_epoch() / std::chrono::milliseconds(1));
}

node_options cluster::process_options(node_id id, const endpoint& at) {
  node_options o;
  o.id = id;
  o.timing = on_clock(options_.timing, chance_.uniform(options_.slowest, options_.fastest));
  o.mode = options_.mode;
  o.leader_restore = options_.leader_restore;
  o.limits = options_.limits;
  o.storage_blocks = false;
  o.compaction = options_.compaction;
  o.check_interval = options_.check_interval;
  const auto error = options_.clock_errors_ms.find(id);
  o.clock = wall_clock(
      true_time(scheduler_.now()) +
          static_cast<uint64_t>(error == options_.clock_errors_ms.end() ? 0 : error->second),
      scheduler_.now(), [jumps = nodes_.at(id).jumps] { return *jumps; });
  o.resolve = [this, at](const server_actor&, node_id to, const std::string& address) {
    return dial(at, to, address);
  };
  o.address = net_.address(at.id);
  o.seed = chance_.any() | 1;
  return o;
}

node_options cluster::options_for(node_id id, node& n) {
  auto o = process_options(id, {id, n.incarnation});
  o.storage = n.storage;
  o.snapshots = n.snapshots;
  o.machine = n.machine;
  const auto first = first_members(options_);
  const bool told = options_.genesis && (options_.genesis_again || n.disks == 1);
  if (told && first.contains(id)) o.genesis = first;
  return o;
}

void cluster::start(node_id id) {
  node& n = nodes_.at(id);
  TROUPE_CHECK(!n.handle, "a node runs once");
  // A killed process whose actors have not all ended yet holds the lock of its directory.
  if (!n.storage_in_use.expired() || !n.snapshots_in_use.expired()) return;
  if (net_.current(id).is_impostor || !open_storage(id, n)) return;
  n.machine =
      std::make_shared<ledger>([this, id](log_index index, uint64_t command,
                                          const entry& e) { on_applied(id, index, command, e); },
                               [this, id](log_index last, const entry& e) {
                                 observer_.on_restored(id, last, e.state);
                                 // Otherwise the machine loaded what it had kept itself.
                                 if (nodes_.at(id).handle) observer_.on_state_mended(id);
                               },
                               options_.state_size);
  if (options_.machines_on_disk) n.machine->keep(n.left);
  n.machine->pad_below(options_.padding);
  n.machine->remind_after(options_.remind_after_ms);
  if (options_.guest) n.machine->host(options_.guest(id));
  ++n.incarnation;
  *n.jumps = {};
  n.handle = *start_node(scheduler_.system(), options_for(id, n));
  n.server = n.handle->server();
  n.committed = n.known = log_index(0);
  servers_.emplace(n.server.id(), id);
  net_.join(id, n.incarnation, n.server);
  TROUPE_EVENT(debug) << "SIM n" << id << " is started, incarnation " << n.incarnation;
}

// Returns false when the power failed again meanwhile: the node stays down.
bool cluster::open_storage(node_id id, node& n) {
  const auto opened = try_open_storage(id, n);
  if (opened.ok()) return true;
  n.storage = nullptr;
  n.snapshots = nullptr;
  if (n.files->power_is_off())
    n.files->crash(chance_.any());
  else
    observer_.complain("n" + std::to_string(id.value) +
                       " cannot open its storage: " + opened.ToString());
  return false;
}

storage::durable_options cluster::storage_options(node_id id) const {
  storage::durable_options o;
  o.dir = "data";
  o.node = id;
  o.incarnation = id.value << 8 | nodes_.at(id).disks;
  o.log = {{options_.segment_size, KiB(1)}, KiB(64)};
  o.cut_damage = true;
  return o;
}

absl::Status cluster::try_open_storage(node_id id, node& n) {
  auto opened = storage::durable_storage::open(*n.files, storage_options(id));
  if (!opened.ok()) return opened.status();
  auto snapshots = storage::snapshot_store::open(*n.files, "data/snapshots");
  if (!snapshots.ok()) return snapshots.status();
  auto watched = watched_storage::open(*std::move(opened), id, observer_);
  if (!watched.ok()) return watched.status();
  n.storage = *std::move(watched);
  n.storage_in_use = n.storage;
  n.snapshots = *std::move(snapshots);
  n.snapshots_in_use = n.snapshots;
  return absl::OkStatus();
}

// Some actors do not end their node when a call to the file system fails.
void cluster::end_without_power() {
  for (auto& [id, n] : nodes_)
    if (n.handle && n.files->power_is_off()) cut_power(id);
}

// The actors learn later that their process has ended, but nothing that they send arrives any more.
void cluster::end(node_id id, node& n) {
  if (!n.handle) return;
  net_.leave(id);
  stall_disk(id, false);
  n.storage->detach();
  n.machine->detach();
  const auto& past = n.machine->past();
  if (!past.empty()) n.left = past[chance_.below(past.size())];
  servers_.erase(n.server.id());
  for (const auto& [actor, l] : n.leaders) leaders_.erase(actor);
  n.leaders.clear();
  n.newest_leader = 0;
  n.ended.reset();
  caf::anon_send_exit(n.server, caf::exit_reason::kill);
  n.server = nullptr;
  n.storage = nullptr;
  n.snapshots = nullptr;
  n.handle.reset();
  observer_.on_crashed(id);
}

void cluster::cut_power(node_id id) {
  node& n = nodes_.at(id);
  TROUPE_EVENT(debug) << "SIM n" << id << " loses its power";
  end(id, n);
  give_room(id);
  n.files->crash(chance_.any());
}

void cluster::kill(node_id id) {
  node& n = nodes_.at(id);
  TROUPE_EVENT(debug) << "SIM n" << id << " is killed";
  end(id, n);
  n.files->set_fault(nullptr);
  give_room(id);
}

void cluster::wipe(node_id id) {
  node& n = nodes_.at(id);
  TROUPE_EVENT(debug) << "SIM n" << id << " loses its disk";
  end(id, n);
  // Actors of the ended process may still use the old disk.
  lost_disks_.push_back(std::exchange(n.files, std::make_unique<storage::memory_env>()));
  ++n.disks;
  give_room(id);
  n.slow.reset();
  n.left = {};
  observer_.on_wiped(id);
}

std::shared_ptr<storage::memory_env> cluster::copy_disk(node_id id) {
  auto copy = std::make_shared<storage::memory_env>(*nodes_.at(id).files);
  copy->crash(chance_.any());
  copy->set_capacity(no_bound.value);
  return copy;
}

bool cluster::rot(node_id id) {
  cut_power(id);
  if (!flip_durable_byte(*nodes_.at(id).files, "data/log", chance_)) return false;
  note_rot(id, {});
  return true;
}

bool cluster::rot_entry(node_id id, log_index entry) {
  cut_power(id);
  if (!flip_byte_of_entry(*nodes_.at(id).files, "data/log", entry, chance_)) return false;
  note_rot(id, entry);
  return true;
}

bool cluster::rot_header(node_id id) {
  cut_power(id);
  if (!flip_byte_of_header(*nodes_.at(id).files, "data/log", chance_)) return false;
  note_rot(id, {});
  return true;
}

bool cluster::rot_snapshot_of_running(node_id id) {
  return flip_byte_of_snapshot(*nodes_.at(id).files, "data/snapshots", chance_);
}

bool cluster::rot_snapshot(node_id id) {
  cut_power(id);
  if (!rot_snapshot_of_running(id)) return false;
  TROUPE_EVENT(debug) << "SIM the snapshot of n" << id << " is damaged";
  observer_.on_state_rotted(id);
  return true;
}

bool cluster::lose_snapshot(node_id id) {
  cut_power(id);
  if (!remove_snapshot(*nodes_.at(id).files, "data/snapshots")) return false;
  TROUPE_EVENT(debug) << "SIM the snapshot of n" << id << " is gone";
  observer_.on_state_rotted(id);
  return true;
}

void cluster::note_rot(node_id id, log_index entry) {
  TROUPE_EVENT(debug) << "SIM the log of n" << id << " is damaged";
  observer_.on_rotted(id, entry);
}

void cluster::cut_power_soon(node_id id) {
  nodes_.at(id).files->power_off_at(chance_.between(1, 12));
}

// With 0, a planned power cut does not come any more either.
void cluster::break_disk(node_id id, double p) {
  if (p == 0) nodes_.at(id).files->power_off_at(0);
  nodes_.at(id).files->set_fault([this, p](std::string_view call, const std::string& path) {
    if (!chance_.chance(p)) return absl::OkStatus();
    return absl::UnavailableError(std::string(call) + " " + path + ": input/output error");
  });
}

void cluster::stall_disk(node_id id, bool stalled) {
  node& n = nodes_.at(id);
  if (!stalled) return scheduler_.resume(std::exchange(n.stalled_store, 0));
  n.stalled_store = inside<server>(n.server)->store().id();
  scheduler_.pause(n.stalled_store);
}

void cluster::slow_disk(node_id id, duration least, duration most) {
  node& n = nodes_.at(id);
  n.slow = {least, most};
  n.slow_store = 0;
}

// The log store makes something durable in its next step: a vote, the beginning of the log, or what
// it has written when nothing else waits in its mailbox.
void cluster::slow_down(node& n, const log_store_actor& store) {
  n.slow_store = store.id();
  scheduler_.slow_down(store.id(), [this, slow = *n.slow](caf::scheduled_actor& actor) {
    const auto* next = actor.peek_at_next_mailbox_element();
    if (next == nullptr) return duration(0);
    const auto& m = next->content();
    const bool appends = m.match_elements<append>() || m.match_elements<append_and_reply>();
    const bool syncs = m.match_elements<save_vote>() || m.match_elements<reset_log>() ||
                       m.match_elements<sync_now>() || (appends && actor.mailbox().size() == 1);
    return syncs ? chance_.between(slow.first, slow.second) : duration(0);
  });
}

void cluster::hang_machine(node_id id, bool hangs) {
  node& n = nodes_.at(id);
  n.machine_hangs = hangs;
  const auto* s = n.handle ? inside<server>(n.server) : nullptr;
  if (s != nullptr)
    hangs ? scheduler_.pause(s->machine().id()) : scheduler_.resume(s->machine().id());
}

void cluster::freeze(node_id id, bool frozen) {
  stall_disk(id, frozen);
  const node& n = nodes_.at(id);
  std::vector<caf::actor_id> actors{n.server.id()};
  for (const auto& [actor, l] : n.leaders) {
    actors.push_back(actor);
    for (const auto& [follower, r] : inside<leader>(l.actor)->replicators())
      actors.push_back(r.id());
  }
  for (const auto actor : actors) frozen ? scheduler_.pause(actor) : scheduler_.resume(actor);
}

void cluster::limit_disk(node_id id, byte_count size) {
  nodes_.at(id).disk_size = size;
  give_room(id);
}

void cluster::fill_disk(node_id id) {
  auto& files = *nodes_.at(id).files;
  files.set_capacity(std::min(files.used() + chance_.below(4096), nodes_.at(id).disk_size.value));
}

void cluster::give_room(node_id id) {
  const node& n = nodes_.at(id);
  n.files->set_capacity(n.disk_size.value);
}

// -- queries --------------------------------------------------------------------------------------

std::vector<node_id> cluster::ids() const {
  std::vector<node_id> all;
  for (const auto& [id, n] : nodes_) all.push_back(id);
  return all;
}

std::vector<node_id> cluster::up() const {
  auto all = ids();
  std::erase_if(all, [&](node_id id) { return !is_up(id); });
  return all;
}

const core::acceptor& cluster::voter_of(node_id id) const {
  return *inside<server>(nodes_.at(id).server)->protocol();
}

core::membership cluster::members_at(node_id id) const {
  const auto* s = inside<server>(nodes_.at(id).server);
  return s == nullptr ? core::membership() : s->members();
}

const core::leadership* cluster::leadership_of(node_id id) const {
  const auto* voter = inside<server>(nodes_.at(id).server);
  if (voter == nullptr || !voter->current_leader()) return nullptr;
  const auto* leading = inside<leader>(voter->current_leader());
  return leading == nullptr ? nullptr : &leading->protocol();
}

leader_actor cluster::leader_of(node_id id) const {
  const auto* voter = inside<server>(nodes_.at(id).server);
  return voter == nullptr ? leader_actor() : voter->current_leader();
}

std::vector<node_id> cluster::down() const {
  auto all = ids();
  std::erase_if(all, [&](node_id id) { return is_up(id); });
  return all;
}

std::vector<node_id> cluster::leading() const {
  std::vector<node_id> all;
  for (const auto& [actor, id] : leaders_) all.push_back(id);
  return all;
}

}  // namespace troupe::sim
