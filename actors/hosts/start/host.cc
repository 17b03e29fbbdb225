// The usual start of a host of groups, durable and over TCP, and its life as a service.
#include <algorithm>
#include <optional>
#include <thread>

#include "actors/group_host.h"
#include "actors/hosts/host_vitals.h"
#include "actors/hosts/known_hosts.h"
#include "actors/hosts/start/host_join.h"
#include "actors/hosts/start/join_watch.h"
#include "actors/hosts/start/program_check.h"
#include "actors/hosts/start/stop_turn.h"
#include "actors/network/peer_link.h"
#include "actors/operations/api/api_port.h"
#include "actors/operations/join/member_list.h"
#include "actors/operations/service/run.h"
#include "actors/operations/service/startup.h"
#include "actors/operations/start/common_steps.h"
#include "storage/try.h"

namespace troupe {
namespace {

absl::Status check_host_options(const member_options& options) {
  if (!options.join.empty() && !options.cluster.empty())
    return absl::InvalidArgumentError("join: does not go with cluster");
  if (!options.quorum.empty() || !options.voter)
    return absl::InvalidArgumentError(options.voter ? "quorum: is not for a host of groups"
                                                    : "voter: is not for a host of groups");
  if (!options.join.empty())
    return check_addresses("join", split_list(options.join), options.network);
  if (options.management.expect_hosts != 0)
    return absl::InvalidArgumentError("expect-hosts: needs join");
  if (options.management.undrain_on_start)
    return absl::InvalidArgumentError("undrain-on-start: needs join");
  return absl::OkStatus();
}

bool founds_alone(const member_options& options, const host_addresses& cluster) {
  if (!options.join.empty()) return options.management.expect_hosts == 1;
  return cluster.size() == cluster.count(node_id(options.id));
}

// Hosts that place replicas by hand have no cluster map, and know only the ids of those they met.
absl::Status check_alone(node_id id, storage::group_storage& storage) {
  TROUPE_TRY_LET(const auto record, read_host_record(storage));
  std::vector<std::string> listed;
  for (const auto& host : record.cluster_map().hosts()) listed.push_back(host.address());
  const auto is_other = [id](const auto& met) {
    return met.id() != id.value && met.incarnation() != 0;
  };
  const bool has_others =
      listed.empty() ? std::ranges::any_of(record.met(), is_other) : listed.size() > 1;
  return has_others ? refusal_of_lone_options(listed) : absl::OkStatus();
}

// A replica that catches up fills its queues. With entities on disk, the default budget would
// outweigh a small `entity_memory`.
host_budgets budgets_of(const member_options& options) {
  auto budgets = options.budgets;
  const auto limit = options.node.entity_memory;
  if (options.entity_store == entity_store_kind::disk && limit &&
      budgets.memory == host_budgets().memory)
    budgets.memory = std::min(budgets.memory, byte_count(limit.value / 4));
  return budgets;
}

// The actors of the waiting room close the port a moment after its end.
absl::Status publish_within(duration timeout, const auto&... arguments) {
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  for (;; std::this_thread::sleep_for(std::chrono::milliseconds(20))) {
    auto status = publish(arguments...).status();
    if (status.ok() || std::chrono::steady_clock::now() >= deadline) return status;
  }
}

absl::Status serve_api(const group_host& host, api_port& port) {
  for (const auto& kind : host_vitals::parts_of(host).replicas->kinds())
    if (kind.add_to_api) TROUPE_TRY(kind.add_to_api(host, kind.name, port));
  return port.serve(caf::actor_cast<caf::actor>(host.server()),
                    host_vitals::shutdown_hook_of(host));
}

}  // namespace

absl::StatusOr<group_host> start_group_host(caf::actor_system& system,
                                            const member_options& options,
                                            std::vector<group_kind> kinds) {
  for (const auto& kind : kinds)
    if (kind.configure) TROUPE_TRY(kind.configure(options));
  if (!options.check_against.empty()) exit_with(check_host_program(system, options, kinds));
  const service::startup starting;
  TROUPE_TRY(prepare_start(system, options));
  TROUPE_TRY(check_host_options(options));
  TROUPE_TRY_LET(auto place, place_of(options));
  group_host_options o{options.node};
  o.id = node_id(options.id);
  o.address = place.address;
  o.cluster = std::move(place.cluster);
  o.founds_alone = founds_alone(options, o.cluster);
  o.kinds = std::move(kinds);
  o.budgets = budgets_of(options);
  o.balance_leaders = options.balance_leaders;
  o.disk_threads = options.disk_threads;
  o.skip_entries_by_group = options.skip_entries_by_group;
  o.request_timeout = options.request_timeout;
  o.management = options.management;
  TROUPE_TRY_LET(const auto certificates, security_of(system, options, o.address));
  const auto how = for_own_connections(certificates, options.network);
  TROUPE_TRY_LET(const auto api, api_port::open(system, options));
  std::optional<waiting_room> room(o.address);
  if (place.http) TROUPE_TRY(room->open_probes(*place.http));
  duration wait_for_port{};
  uint64_t founded_at = 0;
  if (options.join.empty()) {
    TROUPE_TRY_LET(o.storage,
                   storage::open_groups_on_disk({.dir = options.data_dir, .host = o.id}));
  } else {
    TROUPE_TRY_LET(auto joined, join_hosts(system, options, place, how, o.founds_alone, *room));
    if (joined.has_used_raft_port) wait_for_port = std::chrono::seconds(10);
    founded_at = joined.founded_at;
    o.id = joined.id;
    o.storage = std::move(joined.storage);
    o.cluster.clear();
    o.management.is_on = true;
  }
  if (o.founds_alone) TROUPE_TRY(check_alone(o.id, *o.storage));
  o.resolve = resolver_of_links(system,
                                {.timing = o.timing,
                                 .self = o.id,
                                 .security = how,
                                 .own_address = o.address,
                                 .listen_host = place.listen.host},
                                options.network);
  TROUPE_TRY_LET(auto host, start_group_host(system, std::move(o)));
  auto ready = api ? serve_api(host, *api) : absl::OkStatus();
  if (ready.ok() && !options.join.empty()) ready = watch_join(host, options, how, founded_at);
  room.reset();
  if (ready.ok() && place.http)
    ready = serve_pages(host, api_port::with_readiness(api, options.pages), *place.http,
                        certificates.tls);
  if (ready.ok()) ready = publish_within(wait_for_port, host, place.listen, how, options.network);
  if (ready.ok()) return host;
  host.shutdown(std::chrono::seconds(10));
  return ready;
}

void run_until_stopped(const group_host& host, const service_hooks& hooks) {
  auto is_healthy = health_check_of(host);
  const auto answers = [&](duration timeout) {
    return host_vitals::of(host).next_pulse > std::chrono::steady_clock::now() - timeout &&
           is_healthy();
  };
  const auto& config = host.config();
  service::run(
      {caf::actor_cast<caf::actor>(host.server()), answers,
       [&] { return host_vitals::of(host).failure; },
       [&] { return group_host(host).shutdown(service::shutdown_timeout); }, config.stop_delay,
       [&] { await_turn_to_stop(host_vitals::parts_of(host), config.stop_quorum_timeout); }},
      hooks);
}

}  // namespace troupe
