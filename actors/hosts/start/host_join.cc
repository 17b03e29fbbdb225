#include "actors/hosts/start/host_join.h"

#include <algorithm>
#include <random>
#include <utility>

#include "absl/strings/str_cat.h"
#include "actors/hosts/client/ask_any_server.h"
#include "actors/hosts/client/known_servers.h"
#include "actors/hosts/known_hosts.h"
#include "actors/hosts/last_announcement.h"
#include "actors/operations/join/member_list.h"
#include "storage/env/posix_env.h"
#include "storage/groups/host_directory.h"
#include "storage/try.h"

namespace troupe {
namespace {

using host_entry = proto::ClusterMap::Host;

// Sends the command to the system group until its answer has a cluster map.
absl::StatusOr<proto::ClusterMap> ask_cluster_map(caf::actor_system& system,
                                                  const member_options& o,
                                                  const proto::ClusterMapCommand& command) {
  const auto addresses = split_list(o.join);
  TROUPE_TRY(check_addresses("join", addresses, o.network));
  TROUPE_TRY_LET(const auto links, link_pool::of(system, o.tls, o.tls_name, o.network));
  const auto hosts = known_servers::of(links, addresses, known_servers::source::hosts);
  propose m;
  m.commands.add(command.SerializeAsString());
  proto::ClusterMap cluster_map;
  const auto has_cluster_map = [&](const outcome& got) {
    return !got.results.empty() && cluster_map.ParseFromString(std::string(*got.results.begin())) &&
           cluster_map.id() != 0;
  };
  if (ask_any_server<outcome>(system, hosts->finder(system_group), m, std::chrono::seconds(5),
                              std::max(o.request_timeout, default_request_timeout),
                              has_cluster_map))
    return cluster_map;
  const auto failures = hosts->failures();
  return absl::UnavailableError(absl::StrCat(
      "join: the group ", system_group, " did not answer at ", o.join,
      failures.empty() ? "; it has no leader, or those hosts lack manage-hosts" : failures));
}

absl::Status keep(proto::ClusterMap cluster_map, proto::HostRecord record,
                  storage::group_storage& in) {
  *record.mutable_cluster_map() = std::move(cluster_map);
  return in.put_host_record(record.SerializeAsString());
}

absl::StatusOr<joined_host> join_anew(caf::actor_system& system, const member_options& o,
                                      const std::string& address) {
  if (o.id != member_options().id)
    return absl::InvalidArgumentError("id: a host that joins gets its id from the others");
  std::random_device rng;
  const uint64_t token = uint64_t{rng()} << 32 | rng() | 1;
  proto::ClusterMapCommand command;
  command.mutable_join()->set_address(address);
  command.mutable_join()->set_zone(o.management.zone);
  command.mutable_join()->set_join_token(token);
  TROUPE_TRY_LET(const auto cluster_map, ask_cluster_map(system, o, command));
  const auto own = std::ranges::find(cluster_map.hosts(), token, &host_entry::join_token);
  if (own == cluster_map.hosts().end())
    return absl::FailedPreconditionError(
        "join: the address or the zone is too long, or the list of hosts is full");
  const node_id id(own->id());
  TROUPE_TRY_LET(auto storage, storage::open_groups_on_disk({.dir = o.data_dir, .host = id}));
  TROUPE_TRY(keep(cluster_map, {}, *storage));
  return joined_host{id, std::move(storage)};
}

}  // namespace

absl::StatusOr<joined_host> join_hosts(caf::actor_system& system, const member_options& options,
                                       const std::string& address) {
  const auto id = storage::read_host_id(*storage::make_posix_env(), options.data_dir);
  if (absl::IsNotFound(id.status())) return join_anew(system, options, address);
  TROUPE_TRY(id.status());
  TROUPE_TRY_LET(auto storage,
                 storage::open_groups_on_disk({.dir = options.data_dir, .host = *id}));
  TROUPE_TRY_LET(auto record, read_host_record(*storage));
  TROUPE_TRY_LET(const auto catalog, storage->catalog());
  // A start without management leaves groups and no list.
  if (record.has_cluster_map() || !catalog.empty()) return joined_host{*id, std::move(storage)};
  // The first start was interrupted.
  TROUPE_TRY_LET(const auto cluster_map, ask_cluster_map(system, options, {}));
  const auto own = std::ranges::find(cluster_map.hosts(), id->value, &host_entry::id);
  if (own == cluster_map.hosts().end() || own->address() != address)
    return absl::FailedPreconditionError(absl::StrCat(
        "join: the data directory is that of a host ", id->value,
        ", which those hosts do not know at this address; a new host needs an empty one"));
  TROUPE_TRY(keep(cluster_map, std::move(record), *storage));
  return joined_host{*id, std::move(storage)};
}

}  // namespace troupe
