#include "actors/group_host.h"

#include <algorithm>
#include <random>

#include "absl/strings/str_cat.h"
#include "actors/hosts/coordinator.h"
#include "actors/hosts/group_admin.h"
#include "actors/hosts/group_wishes.h"
#include "actors/hosts/host_access.h"
#include "actors/hosts/host_caller.h"
#include "actors/hosts/host_vitals.h"
#include "actors/hosts/journal_writer.h"
#include "actors/hosts/placement/cluster_map_machine.h"
#include "actors/hosts/placement/manager.h"
#include "actors/hosts/registry.h"
#include "actors/hosts/replica_policy.h"
#include "actors/hosts/routing.h"
#include "actors/network/listener.h"
#include "actors/protocol/edge/exit_failure.h"
#include "actors/protocol/edge/exits.h"
#include "actors/protocol/edge/stopping.h"
#include "actors/protocol/messages/placement.h"
#include "actors/runtime/compat/system.h"
#include "actors/runtime/strands.h"
#include "actors/runtime/tuned_scheduler.h"
#include "storage/try.h"

namespace troupe {

// The state that all copies of a group_host share. It holds the context and the storage only
// weakly, so that both are released when the host's actors exit.
struct group_host::shared : planning::host_parts {
  ~shared() { stop(); }

  void stop() const {
    caf::anon_send_exit(caf::actor_cast<caf::actor>(root), caf::exit_reason::user_shutdown);
  }
  bool has_group(const std::string& name, const std::string& kind, instant deadline) const;
  absl::Status administer(duration timeout,
                          const std::function<absl::Status(group_admin&)>& change) const;

  node_config config;
  duration request_timeout{};
  server_actor router;
  std::weak_ptr<storage::group_storage> storage;
  std::optional<exit_failure> failure;  // of the root
  shutdown_hook before_shutdown;
  std::shared_ptr<worker_board> workers;
};

// -- the start ------------------------------------------------------------------------------------

namespace {

const node_config& config_of(const group_host_options& o) { return o; }

absl::Status check_host(const group_host_options& o) {
  const auto bad = [](const char* why) { return absl::InvalidArgumentError(why); };
  if (!o.id) return bad("id: must be at least 1");
  if (o.address.empty()) return bad("address: is missing");
  if (!o.storage) return bad("storage: is missing");
  if (!o.resolve) return bad("resolve: is missing");
  if (o.disk_threads == 0 || o.disk_threads > 256)
    return bad("disk_threads: must be from 1 to 256");
  if (o.request_timeout <= duration()) return bad("request_timeout: must be above 0");
  if (o.management.replace_after < std::chrono::seconds(1))
    return bad("replace_after: must be at least 1s");
  if (o.management.zone.size() > planning::max_zone_bytes)
    return bad("zone: has at most 128 bytes");
  if (!o.skip_entries.empty())
    return bad("skip_entries: a host needs the group of each, as in GROUP:INDEX");
  for (const auto& [group, entries] : o.skip_entries_by_group)
    if (!storage::check_group_name(group).ok())
      return bad("skip_entries: has an invalid group name");
  for (const auto& kind : o.kinds)
    if (!kind.make_machine || std::ranges::count(o.kinds, kind.name, &group_kind::name) != 1)
      return bad("kinds: each needs a name of its own, and make_machine");
  return check(config_of(o));
}

std::shared_ptr<host_context> context_for(caf::actor_system& system, const group_host_options& o) {
  auto host = std::make_shared<host_context>(o.timing, o.budgets);
  host->disk_threads = pool_of(system, o.disk_threads, "troupe.disk");
  runtime::start_event_loops(system);
  const auto strands = runtime::strands_of(system);
  // A pool uses its further threads only while a handler is slow.
  const auto size = std::max<size_t>(2, runtime::threads_of(system.config()) / strands);
  host->program_threads.resize(strands);
  for (size_t strand = 0; strand < strands; ++strand) {
    const runtime::strand_scope scope(strand);
    host->program_threads[strand] = pool_of(system, size, absl::StrCat("troupe.apply", strand));
  }
  host->deadline_thread = pool_of(system, 1);
  host->addresses = o.cluster;
  host->addresses[o.id] = o.address;
  return host;
}

// A thread that has made the appends of all groups goes on to commit them. While the threads for
// the disk are busy or hang, the journal has its own, so a probe measures the disk, not their
// queue.
placement for_journal(caf::actor_system& system, const host_context& host) {
  auto own = pool_of(system, 1);
  if (own) host.disk_threads->help(own);
  return {.pool = std::move(own)};
}

node_options common_options(const group_host_options& o, std::shared_ptr<host_context> host) {
  node_options common{config_of(o)};
  common.id = o.id;
  common.address = o.address;
  common.seed = o.seed;
  common.clock = o.clock;
  common.storage_blocks = host->disk_threads != nullptr;
  common.replica.host = std::move(host);
  common.replica.make_policy = make_replica_policy;
  return common;
}

duration time_until(instant deadline) {
  return std::max<duration>(deadline - std::chrono::steady_clock::now(), duration());
}

// It depends on the time too, since a program may use the same seed at each start.
uint64_t seed_of_start(const group_host_options& o, instant now) {
  return o.seed + o.clock.value_or(wall_clock(now))(now).value;
}

// Loads the catalog of groups and the known hosts from the storage, and starts the replicas.
absl::StatusOr<known_hosts> load(const group_host_options& o, proto::HostRecord record,
                                 bool is_cluster_given, uint64_t seed, host_context& host,
                                 replica_set& replicas) {
  TROUPE_TRY_LET(const auto catalog, replicas.load());
  const auto incarnation = std::mt19937_64(seed)() | 1;
  TROUPE_TRY_LET(auto others, known_hosts::load({o.storage, o.address, o.cluster, is_cluster_given,
                                                 incarnation, o.management.is_on},
                                                std::move(record), catalog));
  host.last_address = others.last_address();
  host.relocated = others.is_relocated();
  replicas.start_all(host.disk_threads ? o.disk_threads : 0);
  return others;
}

std::shared_ptr<group_host::shared> parts_for(caf::actor_system& system,
                                              const group_host_options& o,
                                              const proto::HostRecord& record) {
  auto p = std::make_shared<group_host::shared>();
  p->system = &system;
  p->threads = o.simulated_threads ? o.simulated_threads : detail::admin_threads::real();
  p->id = o.id;
  p->seed = seed_of_start(o, system.clock().now());
  p->timing = o.timing;
  p->config = config_of(o);
  p->storage = o.storage;
  p->request_timeout = o.request_timeout;
  p->replace_after = o.management.replace_after;
  p->expect_hosts = o.management.expect_hosts;
  for (const auto& kind : o.kinds) {
    p->replicas_of_kind[kind.name] = kind.replicas;
    if (kind.is_permanent) p->permanent_kinds.insert(kind.name);
  }
  const auto identity = std::make_shared<cluster_identity>(
      cluster_identity::options{o.management.is_on, record.cluster_map().id(), o.cluster,
                                record.incarnation() != 0 && !record.is_new()});
  p->router = router::make(system, identity);
  p->links =
      std::make_shared<host_links>(o.id, o.address, p->router, o.resolve, o.cluster, identity);
  return p;
}

absl::Status found_on_order(const planning::host_parts& host) {
  if (!host.is_lone_newcomer())
    return absl::FailedPreconditionError("this host has a cluster already");
  host.links->identity()->adopt(host.own_or_new_cluster_id());
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<group_host> start_group_host(caf::actor_system& system, group_host_options o) {
  if (o.management.is_on) o.kinds.push_back(planning::cluster_map_kind());
  TROUPE_TRY(check_host(o));
  if (o.management.is_on && !o.simulated_threads && !compat::has_threads(system))
    return absl::InvalidArgumentError("manage_hosts: needs an actor system with threads");
  if (std::random_device rng; o.seed == 0) o.seed = uint64_t{rng()} << 32 | rng();
  const bool is_cluster_given = !o.cluster.empty();
  if (!is_cluster_given) o.cluster[o.id] = o.address;
  TROUPE_TRY_LET(const auto record, read_host_record(*o.storage));
  const auto host = context_for(system, o);
  auto p = parts_for(system, o, record);
  p->context = host;
  p->workers = host->workers;
  p->judge = std::make_shared<monitoring::replica_judge>(o.id, p->config, host, p->links);
  const auto checkpoints = spawn_at<checkpointer>(system, {.pool = host->disk_threads}, o.storage);
  const auto journal =
      spawn_at<journal_writer>(system, for_journal(system, *host),
                               {o.storage, checkpoints, p->config.compaction.erase_within});
  if (o.storage->defers_syncs()) host->journal = journal;
  const auto version = std::make_shared<std::atomic<uint64_t>>();
  const pulses::options own{o.id,     o.address, std::mt19937_64(~o.seed)() | 1,
                            p->links, version,   host->workers};
  host->coordinator = spawn_at<coordinator>(
      system, {}, {own, host, o.storage, journal, p->config, o.balance_leaders});
  p->replicas = std::make_shared<replica_set>(
      system, replica_set::options{common_options(o, host), o.kinds, o.storage, p->links, p->router,
                                   version, o.skip_entries_by_group, o.request_timeout});
  const auto loaded = load(o, record, is_cluster_given, p->seed, *host, *p->replicas);
  p->started = p->threads->now();
  const auto others = loaded.value_or(known_hosts());
  if (o.management.is_on)
    p->announcement =
        std::make_shared<last_announcement>(p->links, o.id, others.record(), system.clock().now());
  const auto root = caf::actor_cast<caf::actor>(spawn_at<registry>(
      system, {.pool = host->disk_threads},
      {o.id, p->replicas, p->links, host, journal, others, o.management.zone, p->announcement,
       p->judge, std::bind_front(found_on_order, static_cast<const planning::host_parts&>(*p))}));
  router::of(p->router).open(caf::actor_cast<caf::strong_actor_ptr>(host->coordinator),
                             caf::actor_cast<caf::strong_actor_ptr>(root));
  lifetime::escalate(caf::actor_cast<caf::actor>(host->coordinator), root.address());
  lifetime::escalate(caf::actor_cast<caf::actor>(checkpoints), root.address());
  lifetime::stop_at_exit(root);
  root->attach_functor([workers = host->workers] { workers->close(); });
  p->root = root.address();
  p->exits =
      exits({root, caf::actor_cast<caf::actor>(host->coordinator),
             caf::actor_cast<caf::actor>(journal), caf::actor_cast<caf::actor>(checkpoints)});
  p->failure.emplace(root);
  TROUPE_TRY(loaded.status());
  // Until it was opened, the router dropped the coordinator's reports of changed catalogs. So tell
  // the registry that the catalog of any host may have changed.
  caf::anon_send(p->router, catalog_news(node_id()));
  if (o.management.is_on) planning::start_manager(*p);
  return group_host(std::move(p));
}

absl::StatusOr<uint16_t> publish(const group_host& host, const endpoint& at, const security& how,
                                 const network_options& network) {
  network_identity here{host.id(), host.server(), how};
  here.address_of = [links = host.p_->links](node_id id) { return links->addresses()[id]; };
  here.timeout = connection_timeout(host.config().timing);
  here.has_groups = true;
  here.access = access_rules_of_host(host.p_->replicas);
  return accept_connections(host.system(), at, std::move(here), network);
}

// -- what is known --------------------------------------------------------------------------------

std::vector<std::string> group_host::group_names() const {
  std::vector<std::string> names;
  for (const auto& r : p_->replicas->all()) names.push_back(r.record.name());
  return names;
}

absl::StatusOr<raft> group_host::find(const std::string& group) const {
  return p_->replicas->find(group).value_or(replica_set::replica()).node;
}

std::optional<std::string> group_host::kind_of(const std::string& group) const {
  const auto own = p_->replicas->find(group);
  if (!own || own->record.state() == proto::Group::REMOVED || own->record.is_name_only())
    return std::nullopt;
  return own->record.kind();
}

node_id group_host::id() const { return p_->id; }
const node_config& group_host::config() const { return p_->config; }
duration group_host::request_timeout() const { return p_->request_timeout; }
caf::actor_system& group_host::system() const { return *p_->system; }
host_addresses group_host::hosts() const { return p_->links->addresses(); }
const server_actor& group_host::server() const { return p_->router; }

bool group_host::reaches(node_id other) const { return p_->reaches(other); }

storage::group_storage::usage group_host::disk() const {
  const auto storage = p_->storage.lock();
  return storage ? storage->used() : storage::group_storage::usage();
}

std::function<std::vector<peer_actor>()> group_host::servers_of(const std::string& group) const {
  return
      [own = p_->router, links = p_->links, group] { return servers_of_group(own, links, group); };
}

host_vitals host_vitals::of(const group_host& host) {
  const auto& p = *host.p_;
  const auto context = p.context.lock();
  if (auto failure = p.failure->get()) return {.has_exited = true, .failure = *std::move(failure)};
  if (!context) return {.is_stopping = true};
  return {.is_stopping = context->stopping,
          .next_pulse = context->next_pulse,
          .disk_hangs = context->disk_hangs,
          .worker_failure = context->workers->own().failure};
}

std::optional<proto::Announcement> host_vitals::announcement_of(const group_host& host) {
  const auto& last = host.p_->announcement;
  return last ? last->get(host.p_->threads->now()) : std::nullopt;
}

std::vector<replica_set::replica> host_vitals::replicas_of(const group_host& host) {
  return host.p_->replicas->all();
}

std::vector<monitoring::group_health> host_vitals::health_of(const group_host& host) {
  const auto& judge = *host.p_->judge;
  const auto facts = judge.facts(host.system().clock().now());
  std::vector<monitoring::group_health> all;
  for (const auto& r : replicas_of(host)) all.push_back(judge.assess(r, facts));
  return all;
}

std::shared_ptr<kind_monitor> host_vitals::monitor_of(const group_host& host) {
  for (const auto& kind : host.p_->replicas->kinds())
    if (kind.monitor) return kind.monitor;
  return nullptr;
}

std::shared_ptr<worker_board> host_vitals::workers_of(const group_host& host) {
  return host.p_->workers;
}

shutdown_hook& host_vitals::shutdown_hook_of(const group_host& host) {
  return host.p_->before_shutdown;
}

const planning::host_parts& host_vitals::parts_of(const group_host& host) { return *host.p_; }

// -- groups ---------------------------------------------------------------------------------------

absl::Status group_host::shared::administer(
    duration timeout, const std::function<absl::Status(group_admin&)>& change) const {
  if (exits.await(duration())) return absl::FailedPreconditionError("this host has stopped");
  group_admin admin(caller_over(threads, links, timing), links->addresses(), timeout, threads);
  return change(admin);
}

// Whether this host's own record proves that the group exists, so that create() need not reach
// other hosts, which may be down at a restart. Hosts that are up may know that the group was
// removed meanwhile, so this first waits until they have been asked.
bool group_host::shared::has_group(const std::string& name, const std::string& kind,
                                   instant deadline) const {
  if (!replicas->find(name)) return false;
  for (auto host = context.lock(); host && !host->knows_removals;)
    if (exits.await(std::chrono::milliseconds(5)) || std::chrono::steady_clock::now() >= deadline)
      return false;
  const auto own = replicas->find(name).value_or(replica_set::replica());
  if (own.record.kind() != kind) return false;
  // Managed hosts have no fixed founders that should finish a creation.
  if (!own.runs()) return was_moved_away(own.record) || (announcement && own.record.is_name_only());
  const auto has_started = [](const metrics& m) { return m.life != node_life::starting; };
  own.node->wait(has_started, time_until(deadline)).wait();
  return own.node->is_initialized();
}

absl::Status group_host::create(const std::string& group, const std::string& kind,
                                host_addresses on, duration timeout) const {
  const auto now = std::chrono::steady_clock::now();
  const auto deadline =
      (p_->is_lone_newcomer() ? std::max(now, p_->end_of_listening()) : now) + bounded(timeout);
  for (std::string why;
       !(why = p_->why_unfounded()).empty() && !p_->exits.await(std::chrono::milliseconds(20));)
    if (time_until(deadline) == duration()) return absl::UnavailableError(why);
  if (p_->has_group(group, kind, deadline)) return absl::OkStatus();
  const bool keeps_losses = on.empty() && p_->permanent_kinds.contains(kind);
  if (on.empty()) on = p_->founders_of(group, kind);
  return p_->administer(time_until(deadline), [&](group_admin& admin) {
    if (keeps_losses) admin.keep_losses();
    return admin.create(group, kind, on);
  });
}

absl::Status group_host::remove(const std::string& group, duration timeout) const {
  return p_->administer(timeout, [&](group_admin& admin) { return admin.remove(group); });
}

absl::Status group_host::move_replica(const std::string& group, node_id from, node_id to,
                                      duration timeout) const {
  return p_->administer(timeout, [&](group_admin& admin) {
    return group_wishes(admin, p_->announcement != nullptr)
        .move(group, from, to, "", group_wishes::pin::yes);
  });
}

absl::Status group_host::add_replica(const std::string& group, node_id on, duration timeout) const {
  return move_replica(group, {}, on, timeout);
}

absl::Status group_host::remove_replica(const std::string& group, node_id from,
                                        duration timeout) const {
  return move_replica(group, from, {}, timeout);
}

// -- the end --------------------------------------------------------------------------------------

void group_host::stop() { p_->stop(); }

bool group_host::shutdown(duration patience) {
  const auto until = std::chrono::steady_clock::now() + bounded(patience);
  const auto left = [&] { return until - std::chrono::steady_clock::now(); };
  if (const auto host = p_->context.lock()) host->stopping = true;
  const auto tasks_ended = p_->workers->drain(left() / 2);
  p_->before_shutdown.run(left() / 8);
  auto replicas = p_->replicas->all();
  std::erase_if(replicas, [](const auto& r) { return !r.node.ok(); });
  std::vector<std::future<admin_reply>> transfers;
  const auto longest = 2 * config().timing.election_timeout_max;
  for (auto& r : replicas) {
    if (!r.node->is_leader() || left() < bounded(patience) / 2) continue;
    transfers.push_back(r.node->order(transfer{}, longest, longest));
    if (transfers.size() > wake_queue::max_waking)
      transfers[transfers.size() - 1 - wake_queue::max_waking].wait_for(left() / 2);
  }
  for (const auto& answer : transfers) answer.wait_for(left() / 2);
  tasks_ended.wait_for(left() * 2 / 3);
  auto nodes = p_->replicas->nodes();
  take_last_snapshots(nodes, left() / 4);
  stop();
  for (auto& r : replicas) r.node->stop();
  // The registry may have started further nodes before it exited.
  if (!p_->exits.await(exit_timeout(nodes, left()))) return false;
  nodes = p_->replicas->nodes();
  return std::ranges::all_of(nodes, [&](raft& node) { return node.shutdown(left()); });
}

}  // namespace troupe
