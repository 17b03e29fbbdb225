#include "tools/node/host.h"

#include <sys/resource.h>

#include <algorithm>
#include <future>
#include <thread>

#include "absl/random/random.h"
#include "absl/strings/str_cat.h"
#include "actors/exactly_once.h"
#include "actors/member.h"
#include "actors/network/certificate_watcher.h"
#include "actors/operations/service/periodic.h"
#include "actors/operations/service/run.h"
#include "actors/operations/status/resident_memory.h"
#include "caf/actor_system.hpp"
#include "caf/scoped_actor.hpp"
#include "proto/trace.h"
#include "storage/offline/trial.h"
#include "storage/on_disk.h"
#include "storage/try.h"
#include "tools/node/exporter.h"
#include "tools/node/gateway/advertisement.h"
#include "tools/node/gateway/gateway.h"
#include "tools/node/gateway/lua_runner.h"
#include "tools/node/kv/rocksdb_machine.h"
#include "tools/node/limits.h"
#include "tools/node/machines.h"
#include "tools/node/signals.h"
#include "tools/node/status_page.h"

namespace troupe::tools {
namespace {

// How many clients may connect. The log, the machine and the other nodes need file descriptors too:
// a node without any would take that for a failing disk.
size_t client_connections(uint64_t nodes_in_process, bool on_rocksdb) {
  constexpr size_t most = 20000;
  const size_t reserve = 256 + (on_rocksdb ? kv::machine_files + 32 : 0);
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return reserve;
  const auto share = limit.rlim_cur / std::max<uint64_t>(1, nodes_in_process);
  return std::min<size_t>(most, share > 2 * reserve ? share - reserve : share / 2);
}

// Compares quorums and addresses only: a running cluster knows more about its nodes than --cluster.
bool same_cluster(const core::membership& a, const core::membership& b) {
  const auto where = [](const auto& node) { return std::pair(node.first, node.second.address); };
  return a.configs() == b.configs() && std::ranges::equal(a.nodes(), b.nodes(), {}, where, where);
}

// Warns about flags that a restarted node ignores.
void warn_of_differences(const node_flags& flags, const core::membership& members) {
  if (!flags.join.empty() && !members.empty())
    TROUPE_EVENT(info) << "this node has a membership already; --join does not change it";
  const bool learns = members.contains(flags.id) && !members.is_voter(flags.id);
  if (!flags.join.empty() && flags.voter && learns)
    TROUPE_EVENT(warn) << "this node is a learner; `ctl promote " << flags.id
                       << "` makes it a voter";
  if (flags.cluster_given && !members.empty() && !same_cluster(members, flags.cluster))
    TROUPE_EVENT(warn) << "this node has a membership already; --cluster does not change it";
}

// Warns when the other nodes have another address for this one than its flags say. Its own log may
// be older than the last `ctl set-address`, so the check waits for a leader: another node that
// leads has reached this one, so the address is right.
void warn_of_address(const raft& node, const node_flags& flags) {
  const auto check = [flags](const metrics& m) {
    const auto mine = m.members.nodes().find(flags.id);
    if (mine != m.members.nodes().end() &&
        parse_endpoint(mine->second.address) != flags.raft_address)
      TROUPE_EVENT(warn) << "the other nodes look for this one at " << mine->second.address
                         << ", not at " << flags.raft_text
                         << "; correct that with `ctl set-address`";
  };
  auto last = std::make_shared<metrics>();
  node.when([last](const metrics& m) { return *last = m, static_cast<bool>(m.leader); },
            10 * flags.config.timing.election_timeout_max,
            [last, check, id = flags.id](waited how) {
              if (how == waited::timed_out || last->leader.node == id) check(*last);
            });
}

std::string why_it_ended(const metrics& m, raft_errc code) {
  return m.failure_text.empty() ? std::string(to_string(code)) : m.failure_text;
}

// CAF's middleman does not stop while a peer leaves bytes unread. The node's files are closed.
void exit_soon() {
  std::thread([] {
    std::this_thread::sleep_for(std::chrono::seconds(3));
    std::_Exit(has_failed() ? EXIT_FAILURE : EXIT_SUCCESS);
  }).detach();
}

struct system_config : caf::actor_system_config {
  explicit system_config(const chosen_network& network) {
    prepare_remote(*this);
    tune(*this);
    network.configure(*this);
  }
};

class real_host final : public host {
 public:
  real_host(const node_flags& flags, machine_links links)
      : flags_(flags), links_(std::move(links)), config_(flags.access.network), system_(config_) {}

  ~real_host() override {
    stopping_ = true;
    each_second_.reset();
    if (!node_) return;
    node_->stop();  // retire() has handed over, where that is of use
    node_->shutdown();
    if (flags_.access.network.options.is_middleman()) exit_soon();
  }

  bool leader_known() override {
    const auto m = node_->metrics();
    return m.leader && m.committed && m.cluster_committed;
  }

  bool answers(duration patience) override { return service::node_answers(*node_, patience); }

  bool joining() const override { return joining_; }

  void retire() override {
    const duration patience = 2 * flags_.config.timing.election_timeout_max;
    // With --local_cluster the other nodes end as well, and none could take the leadership.
    if (flags_.nodes_in_process == 1) node_->hand_over();
    serving_ = false;
    drain(system_, gateway_, patience);
  }

  absl::Status run(std::shared_ptr<storage::log_storage> disk,
                   std::shared_ptr<storage::snapshot_store> snapshots,
                   std::shared_ptr<machine> machine, events on) {
    member_setup o{{flags_.config}};
    o.client_address = advertisement::text_of(flags_.config.client_address, flags_.sentinel_port,
                                              flags_.followers_as_replicas);
    o.id = flags_.id;
    o.storage = std::move(disk);
    o.snapshots = std::move(snapshots);
    o.machine = exactly_once(std::move(machine), kv::version_1);
    o.genesis = flags_.cluster;
    o.genesis_is_complete = flags_.cluster_given;
    o.data_dir = flags_.data_dir;
    o.address = flags_.raft_text;
    o.listen = flags_.listen_address;
    o.security = flags_.access.network.own_security(flags_.access.nodes);
    o.network = flags_.access.network.options;
    // CAF has its own copy of the certificate, but the expiry is read from this one.
    if (const auto& tls = flags_.access.nodes.tls; tls && o.network.is_middleman())
      spawn_certificate_watcher(system_, tls);
    o.join = flags_.join;
    o.voter = flags_.voter;
    o.on_started = [this](raft& node) { return serve(node); };
    o.on_joined = std::move(on.joined);
    o.on_waiting = [](const std::string& line) { std::fprintf(stderr, "%s\n", line.c_str()); };
    joining_ = o.joins();
    if (const auto started = start_member(system_, o); !started.ok()) return started.status();
    caf::actor_cast<caf::abstract_actor*>(node_->server())
        ->attach_functor([this, failed = std::move(on.failed)](const caf::error&) {
          if (!stopping_) failed();
        });
    return absl::OkStatus();
  }

 private:
  // Starts the pages, the periodic checks and the gateway.
  absl::Status serve(const raft& node) {
    node_ = node;
    TROUPE_TRY(serve_pages(flags_, node, traffic_, [this] { return serving_.load(); }));
    // The node answers when it has read its log, which takes time for a long one. If its disk
    // fails, the answer is an error, at once.
    const auto known = node_->status(duration::max()).get();
    if (!known.ok()) return absl::AbortedError(why_it_ended(node_->metrics(), known.code));
    warn_of_differences(flags_, known.value.members);
    warn_of_address(*node_, flags_);
    TROUPE_TRY(service::start_threads(
        [this] { each_second_.emplace(std::chrono::seconds(1), [this] { look_at_node(); }); }));
    announce_limits_soon();
    TROUPE_TRY_LET(gateway_, serve_redis(system_, *node_, options_for_gateway()));
    serving_ = true;
    return absl::OkStatus();
  }

  gateway_options options_for_gateway() {
    gateway_options g;
    g.at = flags_.client_address;
    g.users = flags_.access.users;
    g.security = flags_.access.clients;
    g.protected_mode = flags_.access.protected_mode;
    g.max_connections = client_connections(flags_.nodes_in_process, flags_.on_rocksdb);
    g.invited = links_.invited;
    g.memory = links_.gauge;
    g.machine_services = links_.services;
    exporter_ = std::make_shared<exporter>(*node_, flags_.data_dir, links_.gauge);
    g.export_rdb = [weak = std::weak_ptr(exporter_)] {
      const auto alive = weak.lock();
      return alive ? alive->begin() : std::future<absl::StatusOr<std::ifstream>>();
    };
    g.machine = machine_name(flags_);
    g.traffic = traffic_;
    g.lease_reads = flags_.lease_reads;
    g.master_names = flags_.master_names;
    g.heartbeat_interval = flags_.config.timing.heartbeat_interval;
    g.failover_time = 5 * flags_.config.timing.election_timeout_max;
    g.sentinel_port = flags_.sentinel_port;
    g.followers_as_replicas = flags_.followers_as_replicas;
    g.retries = {flags_.retry_timeout, absl::Uniform<uint64_t>(absl::BitGen())};
    return g;
  }

  // Clients can fill much memory in a second.
  void announce_limits_soon() {
    const auto can = [](const metrics& m) {
      return m.leader && m.recovered() && m.machine.version && m.members.contains(m.id);
    };
    node_->when(can, std::chrono::minutes(1),
                [limits = limits_, node = *node_](waited how) mutable {
                  if (how == waited::ok) limits->look(node);
                });
  }

  void look_at_node() {
    limits_->look(*node_);
    node_->report_usage(traffic_->get().connections, byte_count(resident_bytes()));
    const auto data = links_.gauge->get();
    node_->report_data({byte_count(data.used), byte_count(data.limits.maxmemory), data.full});
  }

  const node_flags flags_;
  const machine_links links_;
  const std::shared_ptr<limits_announcer> limits_ =
      std::make_shared<limits_announcer>(flags_.limits, links_.gauge);
  system_config config_;
  caf::actor_system system_;
  std::optional<raft> node_;
  caf::actor gateway_;
  std::shared_ptr<exporter> exporter_;
  std::atomic<bool> serving_ = false;  // the gateway accepts clients
  const std::shared_ptr<shown_traffic> traffic_ = std::make_shared<shown_traffic>();
  std::optional<service::periodic> each_second_;
  bool joining_ = false;
  std::atomic<bool> stopping_ = false;
};

// Adds what to do when neither a second copy nor the other nodes can repair the data, as when both
// copies of the vote are corrupt.
absl::Status with_way_forward(const absl::Status& why, node_id id) {
  if (!absl::IsDataLoss(why)) return why;
  return absl::DataLossError(absl::StrCat(
      why.message(),
      ". This node no longer knows how it voted, so it cannot continue: `ctl remove ", id.value,
      "` at another node, empty the directory, and start it with --join. If no other node has the "
      "data, restore the directory from a copy"));
}

}  // namespace

absl::Status host::check(const node_flags& flags) {
  const auto snapshots = storage::is_in_use(flags.data_dir)
                             ? storage::try_while_in_use(flags.data_dir, flags.id)
                             : storage::try_on_disk(flags.data_dir, flags.id);
  if (!snapshots.ok()) return with_way_forward(snapshots.status(), flags.id);
  return *snapshots == nullptr ? absl::OkStatus() : check_machine(flags, **snapshots);
}

absl::StatusOr<std::unique_ptr<host>> host::start(const node_flags& flags, events on) {
  // The disk comes first: another node's data directory must stop this node before it contacts
  // others.
  const auto sync = flags.sync ? storage::sync_mode::always : storage::sync_mode::never;
  auto disk = storage::open_on_shared_disk(flags.data_dir, flags.id, sync,
                                           flags.on_rocksdb ? kv::machine_room : byte_count(0));
  if (!disk.ok()) return with_way_forward(disk.status(), flags.id);
  TROUPE_TRY_LET(auto snapshots, storage::open_snapshots(flags.data_dir, sync));
  TROUPE_TRY(check_machine(flags, *snapshots));
  machine_links links;
  links.services.scripts = redis::make_lua_runner(flags.script_timeout);
  TROUPE_TRY_LET(auto machine, open_machine(flags, **disk, links));
  auto h = std::make_unique<real_host>(flags, links);
  TROUPE_TRY(h->run(std::move(*disk), std::move(snapshots), std::move(machine), std::move(on)));
  return h;
}

}  // namespace troupe::tools
