#include "actors/entities.h"

#include <algorithm>
#include <atomic>

#include "absl/strings/str_cat.h"
#include "actors/replicated/api/public_messages.h"
#include "actors/replicated/entities/key_router.h"
#include "actors/replicated/entities/shard_machine.h"
#include "actors/runtime/compat/errors.h"
#include "storage/try.h"

namespace troupe::entity_detail {
namespace {

using untyped::connect_mode;

template <class Connect>
absl::StatusOr<caf::actor> connect_to_all(size_t shards, std::shared_ptr<void> kept,
                                          Connect connect_to) {
  std::vector<caf::actor> fronts;
  while (fronts.size() < shards) {
    TROUPE_TRY_LET(auto front, connect_to(group_of_shard(fronts.size())));
    fronts.push_back(std::move(front));
  }
  return route_by_key(std::move(fronts), std::move(kept));
}

absl::Status add_entities_to_api(const actor_description& shard, const group_host& host,
                                 const std::string& /*kind*/, api_port& to) {
  std::vector<encoded_front> fronts;
  while (fronts.size() < shards_of_kind(shard.types.state_name))
    fronts.emplace_back(
        shard, front_options_for(host, group_of_shard(fronts.size()), host.request_timeout()));
  const auto find = [fronts](const std::string& key) -> absl::StatusOr<api_target> {
    if (const auto why = check_key(key))
      return absl::InvalidArgumentError(compat::to_plain(why).text);
    // The first fields of request_to: the key, and no calling entity.
    return api_target{fronts[shard_of(key, fronts.size())],
                      codec::encode(std::pair(key, entity_id()))};
  };
  return add_public_messages(shard, {.key_name = "key", .find = find}, to);
}

}  // namespace

group_kind kind_of(const actor_description& shard) {
  auto kind = untyped::kind_of(shard.types.state_name, shard, nullptr);
  kind.replicas = 3;
  kind.is_permanent = true;
  const auto memory = std::make_shared<entity_memory>();
  kind.make_machine = [&shard, memory](const std::string& group) {
    return exactly_once(machine_of_shard(shard, group, memory));
  };
  kind.on_start = [start_couriers = kind.on_start, memory](const std::string& group,
                                                           const raft& node) {
    memory->watch(group, node);
    start_couriers(group, node);
  };
  kind.add_to_api = std::bind_front(add_entities_to_api, std::cref(shard));
  return kind;
}

// Each number of shards has the first one, and its kind names the number. So a host with another
// number is refused before it creates any.
absl::Status create_shards(const group_host& host, const actor_description& what, size_t shards) {
  TROUPE_TRY(untyped::check_names(what));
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
  TROUPE_TRY_LET(auto managed, options != nullptr ? *options : options_of(system.config()));
  managed.management.is_on = true;
  const auto has_shards = std::make_shared<std::atomic<bool>>(false);
  managed.pages.why_unready = [has_shards,
                               of_program = managed.pages.why_unready]() -> std::string {
    if (!*has_shards) return "the shards are being created";
    return of_program ? of_program() : "";
  };
  TROUPE_TRY_LET(auto host, start_group_host(system, managed, {kind_of(what)}));
  absl::Status made;
  while (absl::IsUnavailable(made = create_shards(host, what, shards)))
    TROUPE_EVENT(warn) << "the shards wait for the other hosts: " << made.message();
  TROUPE_TRY(made);
  *has_shards = true;
  return host;
}

absl::StatusOr<caf::actor> connect_router(const actor_description& what, size_t shards,
                                          const group_host& host) {
  return connect_to_all(shards, std::make_shared<group_host>(host), [&](const std::string& group) {
    return untyped::connect(host, what, group, host.request_timeout(), connect_mode::at_once);
  });
}

absl::StatusOr<caf::actor> connect_router(const actor_description& what, size_t shards,
                                          caf::actor_system& system,
                                          const std::vector<std::string>& addresses,
                                          client_options options) {
  if (!options.group.empty())
    return absl::InvalidArgumentError("group: must be empty, since each key has its own shard");
  return connect_to_all(shards, nullptr, [&](std::string group) {
    options.group = std::move(group);
    return untyped::connect(system, what, addresses, options, connect_mode::at_once);
  });
}

}  // namespace troupe::entity_detail
