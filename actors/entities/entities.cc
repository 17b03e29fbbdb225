#include "actors/entities.h"

#include <algorithm>
#include <atomic>

#include "absl/strings/str_cat.h"
#include "actors/entities/api/entities_api.h"
#include "actors/entities/handle/key_router.h"
#include "actors/entities/hosted_shard.h"
#include "actors/entities/machine/entity_store_option.h"
#include "actors/entities/start_check.h"
#include "actors/entities/tasks/task_courier.h"
#include "actors/entities/tasks/task_runner.h"
#include "actors/hosts/host_vitals.h"
#include "actors/hosts/kind_monitor.h"
#include "actors/operations/service/startup.h"
#include "actors/protocol/messages/task_messages.h"
#include "actors/replicated/connect.h"
#include "actors/runtime/compat/system.h"
#include "actors/tasks.h"
#include "caf/send.hpp"
#include "storage/try.h"

namespace troupe::entity_detail {
namespace {

using untyped::connect_mode;

// What the shards of one host share.
struct hosted_entities final : kind_monitor, shard_accounting {
  explicit hosted_entities(const shard_program& of) : shard_accounting(of), program(of) {}

  void count_request(uint32_t type, duration latency, bool is_error) override {
    metrics.count_request(type, latency, is_error);
  }
  void add_metrics(exposition& to) const override { metrics.add_to(to); }
  std::string json() const override { return metrics.json(); }

  const shard_program& program;
  entity_store_option store;
};

absl::Status check_options(const task_options& o) {
  constexpr size_t max_running = 4096;
  if (o.timeout <= duration() || o.timeout > std::chrono::hours(24))
    return absl::InvalidArgumentError("timeout: must be above 0, and at most 24 hours");
  if (o.first_backoff <= duration() || o.first_backoff > o.longest_backoff)
    return absl::InvalidArgumentError(
        "first_backoff: must be above 0, and at most longest_backoff");
  if (o.max_running == 0 || o.max_running > max_running)
    return absl::InvalidArgumentError(absl::StrCat("max_running: must be from 1 to ", max_running));
  if (o.threads == 0 || o.threads > max_running)
    return absl::InvalidArgumentError(absl::StrCat("threads: must be from 1 to ", max_running));
  if (o.stop_timeout < duration())
    return absl::InvalidArgumentError("stop_timeout: must not be negative");
  return absl::OkStatus();
}

// The shards differ only in their servers.
template <class OptionsOf>
absl::StatusOr<front::options> options_for_all(size_t shards, OptionsOf options_of_group) {
  std::vector<server_rotation> groups;
  front::options last;
  while (groups.size() < shards) {
    TROUPE_TRY_LET(last, options_of_group(group_of_shard(groups.size())));
    groups.emplace_back(std::move(last.servers), std::move(last.find_servers));
  }
  last.groups = std::move(groups);
  return last;
}

absl::Status add_shards_to_api(const actor_description& shard, const group_host& host,
                               const std::string& /*kind*/, api_port& to) {
  const auto shards = program_of_shard(shard).shard_count();
  const auto options_of = [&](const std::string& group) -> absl::StatusOr<front::options> {
    return front_options_for(host, group, host.request_timeout());
  };
  TROUPE_TRY_LET(const auto o, options_for_all(shards, options_of));
  return add_entities_to_api(program_of_shard(shard), host, o, to);
}

}  // namespace

group_kind kind_of(const actor_description& shard) {
  auto kind = untyped::kind_of(shard.types.state_name, shard, nullptr);
  kind.replicas = 3;
  kind.is_permanent = true;
  const auto shared = std::make_shared<hosted_entities>(program_of_shard(shard));
  kind.monitor = shared;
  kind.configure = [check_as_actor = kind.configure, shared](const member_options& options) {
    TROUPE_TRY(check_as_actor(options));
    return shared->store.apply(options, shared->program.shard_count(), shared->memory);
  };
  kind.make_machine = [&shard, shared](const std::string& group) {
    shared->store.prepare_directory();
    return exactly_once(machine_of_shard(shard, group, shared));
  };
  kind.on_start = [start_couriers = kind.on_start, shared](const std::string& group,
                                                           const raft& node) {
    shared->memory.watch(group, node);
    start_couriers(group, node);
    attach_task_courier(node, shared->program, {shared, &shared->metrics});
  };
  kind.add_to_api = std::bind_front(add_shards_to_api, std::cref(shard));
  return kind;
}

absl::Status add_worker(const group_host& host, task_worker worker) {
  TROUPE_TRY(check_options(worker.options));
  if (!worker.actor && !worker.function)
    return absl::InvalidArgumentError("the worker is no actor");
  if (worker.function && !compat::has_threads(host.system()))
    return absl::InvalidArgumentError("a function needs an actor system with threads");
  const auto shared = std::dynamic_pointer_cast<hosted_entities>(host_vitals::monitor_of(host));
  const auto is_task = [&](const auto& m) { return m.second.task == worker.type; };
  if (!shared || std::ranges::none_of(shared->program.messages(), is_task))
    return absl::InvalidArgumentError("no entity of this host lists the type in `tasks`");
  if (const auto runner = task_runner_of(host.system(), host_vitals::workers_of(host)))
    caf::anon_send(runner, serve_worker{std::make_shared<const task_worker>(std::move(worker))});
  return absl::OkStatus();
}

// Each number of shards has the first one, and its kind names the number. So a host with another
// number is refused before it creates any.
absl::Status create_shards(const group_host& host, const actor_description& what, size_t shards) {
  TROUPE_TRY(untyped::check_description(what));
  const auto& kind = what.types.state_name;
  if (const auto stored = host.kind_of(group_of_shard(0)); stored && *stored != kind)
    return absl::AlreadyExistsError(absl::StrCat(group_of_shard(0), " is of the kind '", *stored,
                                                 "', and shard_count cannot change to ", shards));
  const auto timeout = std::max(host.request_timeout(), default_request_timeout);
  for (size_t i = 0; i < shards; ++i) {
    const auto made = host.create(group_of_shard(i), kind, {}, timeout);
    // The other shards serve without a lost one.
    if (!absl::IsDataLoss(made)) TROUPE_TRY(made);
    if (!made.ok()) TROUPE_EVENT(error) << made.message();
  }
  return absl::OkStatus();
}

absl::StatusOr<group_host> start_host(caf::actor_system& system, const member_options* options,
                                      const actor_description& what, size_t shards) {
  const service::startup starting;
  TROUPE_TRY_LET(auto managed, options != nullptr ? *options : options_of(system.config()));
  managed.management.is_on = true;
  const auto has_shards = std::make_shared<std::atomic<bool>>(false);
  managed.pages.why_unready = [has_shards,
                               of_program = managed.pages.why_unready]() -> std::string {
    if (!*has_shards) return "the shards are being created or checked";
    return of_program ? of_program() : "";
  };
  auto kind = kind_of(what);
  const auto api = std::make_shared<std::weak_ptr<api_port>>();
  kind.add_to_api = [api, add = kind.add_to_api](const group_host& of, const std::string& name,
                                                 api_port& port) {
    port.set_held(true);  // until the program is checked
    *api = port.weak_from_this();
    return add(of, name, port);
  };
  TROUPE_TRY_LET(auto host, start_group_host(system, managed, {kind}));
  absl::Status made;
  while (absl::IsUnavailable(made = create_shards(host, what, shards))) {
    TROUPE_TRY(check_own_replicas(host, what));
    const auto why = absl::StrCat("the shards wait for the other hosts: ", made.message());
    TROUPE_EVENT(warn) << why;
    service::startup::report_waiting(why);
  }
  TROUPE_TRY(made.ok() ? check_against_shards(host, what) : check_own_replicas(host, what));
  // Another host's refusal, or a failure of this one, may be gone at the next start.
  if (absl::IsFailedPrecondition(made)) return absl::AbortedError(made.message());
  TROUPE_TRY(made);
  if (const auto port = api->lock()) port->set_held(false);
  *has_shards = true;
  return host;
}

absl::StatusOr<caf::actor> connect_router(const actor_description& what, size_t shards,
                                          const group_host& host) {
  const auto options_of = [&](const std::string& group) {
    return untyped::front_options_at_host(host, what, group, host.request_timeout(),
                                          connect_mode::at_once);
  };
  TROUPE_TRY_LET(auto o, options_for_all(shards, options_of));
  return route_by_key(host.system(), std::move(o), std::make_shared<group_host>(host),
                      feed_of_handle(what));
}

absl::StatusOr<caf::actor> connect_router(const actor_description& what, size_t shards,
                                          caf::actor_system& system,
                                          const std::vector<std::string>& addresses,
                                          client_options options) {
  if (!options.group.empty())
    return absl::InvalidArgumentError("group: must be empty, since each key has its own shard");
  const auto options_of = [&](std::string group) {
    options.group = std::move(group);
    return untyped::front_options_of_client(system, what, addresses, options,
                                            connect_mode::at_once);
  };
  TROUPE_TRY_LET(auto o, options_for_all(shards, options_of));
  return route_by_key(system, std::move(o), nullptr, feed_of_handle(what));
}

}  // namespace troupe::entity_detail
