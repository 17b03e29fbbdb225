#include "actors/hosts/start/host_join.h"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <random>
#include <thread>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "actors/hosts/client/ask_any_server.h"
#include "actors/hosts/known_hosts.h"
#include "actors/hosts/last_announcement.h"
#include "actors/hosts/routing.h"
#include "actors/hosts/start/founding.h"
#include "actors/hosts/start/join_scanner.h"
#include "storage/env/posix_env.h"
#include "storage/groups/host_directory.h"
#include "storage/on_disk.h"
#include "storage/try.h"

namespace troupe {
namespace {

// A host that has no cluster.
class newcomer {
 public:
  struct admission {
    node_id id;
    proto::ClusterMap cluster_map;
    uint64_t founded_at = 0;  // as in proto::Standing
  };

  // `id` is 0 unless an earlier start has written one into the data directory. The host keeps it
  // only if the cluster lists that id at this address.
  newcomer(caf::actor_system& system, const member_options& options, const std::string& address,
           const security& how, node_id id, bool founds_alone)
      : system_(system),
        scanner_(system, options, how),
        pool_(system, how, options.network),
        founding_(address, options.management.expect_hosts),
        founds_alone_(founds_alone),
        id_(id) {
    entry_.set_address(address);
    entry_.set_zone(options.management.zone);
    entry_.set_join_token(storage::draw_incarnation());
  }

  absl::StatusOr<admission> await_cluster(waiting_room& room) {
    for (;; std::this_thread::sleep_for(std::chrono::milliseconds(250))) {
      if (room.take_order()) founding_.on_order();
      const auto found = scanner_.scan();
      auto admitted = found.hosts.empty() ? try_to_found(found) : try_to_join(found);
      if (!absl::IsUnavailable(admitted.status())) return admitted;
      room.show(absl::StrCat("the host has no cluster yet: ", admitted.status().message(),
                             found.failures),
                founding_.choice());
    }
  }

 private:
  absl::StatusOr<admission> try_to_found(const join_scanner::answers& found) {
    founding::meeting met{.addresses = found.addresses};
    for (const auto& host : found.newcomers)
      met.choices[host.address] = host.reply.newcomer().founder();
    if (const auto verdict = founding_.on_meeting(std::move(met)); !verdict.founds)
      return absl::UnavailableError(verdict.why_not);
    TROUPE_EVENT(info) << "this host founds a new cluster";
    return admission{id_ ? id_ : node_id(1), cluster_map_with_id(storage::draw_incarnation()),
                     static_cast<uint64_t>(absl::ToUnixMillis(absl::Now()))};
  }

  absl::StatusOr<admission> try_to_join(const join_scanner::answers& found) {
    if (founds_alone_)
      return absl::InvalidArgumentError(
          absl::StrCat("expect-hosts: 1 is for a host that stays alone, but `join` leads to ",
                       found.hosts.front().address));
    founding_.on_cluster_seen();
    std::map<uint64_t, std::string> clusters;
    uint64_t founded_at = 0;
    for (const auto& host : found.hosts) {
      if (host.reply.founds_alone())
        return absl::UnavailableError(
            absl::StrCat(host.address,
                         " stays alone, since with its options it would found a second cluster if "
                         "it lost its data; restart it with `join`, and without `expect-hosts=1`"));
      if (host.reply.cluster_map_id() == 0) continue;
      clusters.emplace(host.reply.cluster_map_id(), host.address);
      founded_at = std::max(founded_at, host.reply.standing().founded_at());
    }
    if (clusters.empty())
      return absl::UnavailableError(
          "the hosts of `join` lack manage-hosts, or have not founded their cluster");
    if (clusters.size() > 1)
      return absl::UnavailableError(
          absl::StrCat(clusters.begin()->second, " and ", clusters.rbegin()->second,
                       " belong to different clusters; stop one of these"));
    TROUPE_TRY_LET(auto cluster_map, ask_system_group(found, clusters.begin()->first));
    cluster_map.clear_groups();
    for (const auto& host : cluster_map.hosts())
      if (id_ ? host.id() == id_.value && host.address() == entry_.address()
              : host.join_token() == entry_.join_token())
        return admission{node_id(host.id()), cluster_map, founded_at};
    if (!id_)
      return absl::FailedPreconditionError(
          "join: the address or the zone is too long, or the list of hosts is full");
    return absl::UnavailableError(absl::StrCat("the cluster has no host ",
                                               std::exchange(id_, node_id()).value,
                                               " at this address, so it joins as a new one"));
  }

  // The system group may be on other hosts than those of `join`.
  absl::StatusOr<proto::ClusterMap> ask_system_group(const join_scanner::answers& found,
                                                     uint64_t cluster_map_id) {
    const auto before = std::exchange(links_, {});  // keeps those open that are still needed
    for (const auto& asked : found.hosts)
      for (const auto& host : asked.reply.hosts()) links_.insert(pool_.open(host.address()));
    std::vector<peer_actor> servers;
    servers.reserve(links_.size());
    for (const auto& link : links_) servers.push_back(link->actor());
    proto::ClusterMapCommand command;
    if (!id_) *command.mutable_join() = entry_;
    propose m{.group = id_of_group(system_group), .directory_id = cluster_map_id};
    m.commands.add(command.SerializeAsString());
    proto::ClusterMap cluster_map;
    bool is_refused = false;
    const auto has_cluster_map = [&](const outcome& got) {
      is_refused |= got.code == raft_errc::not_allowed;
      return !got.results.empty() &&
             cluster_map.ParseFromString(std::string(*got.results.begin())) &&
             cluster_map.id() == cluster_map_id;
    };
    std::ranges::shuffle(
        servers,
        std::mt19937_64(storage::draw_incarnation()));  // one that hangs uses up an attempt
    constexpr std::chrono::seconds timeout(5);
    if (!servers.empty() &&
        ask_any_server<outcome>(
            system_, [&] { return servers; }, m, timeout, timeout, has_cluster_map))
      return cluster_map;
    if (is_refused) return absl::UnavailableError("its certificate is not in their tls-members");
    return absl::UnavailableError(
        absl::StrCat(system_group,
                     " has no leader. If most of its hosts have lost their data, run `ctl "
                     "forget-host` for these, and then `ctl remove-group ",
                     system_group, "`"));
  }

  caf::actor_system& system_;
  join_scanner scanner_;
  link_pool pool_;
  std::set<std::shared_ptr<link_pool::link>> links_;
  founding founding_;
  const bool founds_alone_;  // as in node_config
  node_id id_;
  proto::ClusterMap::Host entry_;
};

}  // namespace

absl::StatusOr<joined_host> join_hosts(caf::actor_system& system, const member_options& options,
                                       const member_place& place, const security& how,
                                       bool founds_alone, waiting_room& room) {
  const auto open = [&](node_id id) {
    return storage::open_groups_on_disk({.dir = options.data_dir, .host = id});
  };
  const auto stored_id = storage::read_host_id(*storage::make_posix_env(), options.data_dir);
  joined_host joined;
  proto::HostRecord record;
  if (!absl::IsNotFound(stored_id.status())) {
    TROUPE_TRY_LET(joined.id, stored_id);
    TROUPE_TRY_LET(joined.storage, open(joined.id));
    TROUPE_TRY_LET(record, read_host_record(*joined.storage));
    TROUPE_TRY_LET(const auto catalog, joined.storage->catalog());
    joined.founded_at = record.founded_at();
    // A start without management leaves groups and no list.
    if (record.has_cluster_map() || !catalog.empty()) return joined;
  } else if (options.id != member_options().id) {
    return absl::InvalidArgumentError("id: a host that joins gets its id from the others");
  }
  // Otherwise each failed start would leave an id in the list of hosts.
  TROUPE_TRY(storage::make_posix_env()->create_dirs(options.data_dir));
  if (::access(options.data_dir.c_str(), W_OK) != 0)
    return absl::ErrnoToStatus(errno, "data-dir: " + options.data_dir);
  TROUPE_TRY(room.open_raft_port(system, place.listen, how, options.network));
  TROUPE_TRY_LET(
      auto admitted,
      newcomer(system, options, place.address, how, joined.id, founds_alone).await_cluster(room));
  if (joined.storage && admitted.id != joined.id) {
    joined.storage.reset();
    record.Clear();
    TROUPE_TRY(storage::release_host_directory(*storage::make_posix_env(), options.data_dir));
  }
  if (!joined.storage) {
    TROUPE_TRY_LET(joined.storage, open(admitted.id));
  }
  *record.mutable_cluster_map() = std::move(admitted.cluster_map);
  record.set_founded_at(admitted.founded_at);
  TROUPE_TRY(joined.storage->put_host_record(record.SerializeAsString()));
  return joined_host{admitted.id, joined.storage, /*has_used_raft_port=*/true, admitted.founded_at};
}

}  // namespace troupe
