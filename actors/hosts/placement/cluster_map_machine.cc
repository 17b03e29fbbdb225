#include "actors/hosts/placement/cluster_map_machine.h"

#include <algorithm>
#include <memory>
#include <set>
#include <string>
#include <utility>

#include "actors/hosts/last_announcement.h"
#include "actors/protocol/state/bytes_source.h"

namespace troupe::planning {
namespace {

using host_entry = proto::ClusterMap::Host;

bool is_valid(const host_entry& host) {
  return !host.address().empty() && host.address().size() <= max_address_bytes &&
         host.zone().size() <= max_zone_bytes;
}

void erase_if(auto& repeated, const auto& holds) {
  repeated.erase(std::remove_if(repeated.begin(), repeated.end(), holds), repeated.end());
}

void put(const host_entry& host, proto::ClusterMap& into) {
  if (host.id() == 0 || !is_valid(host)) return;
  auto& hosts = *into.mutable_hosts();
  const auto known = std::ranges::find(hosts, host.id(), &host_entry::id);
  if (known == hosts.end() && hosts.size() >= max_hosts) return;
  auto& entry = known != hosts.end() ? *known : *hosts.Add();
  entry.set_id(host.id());
  entry.set_address(host.address());
  entry.set_zone(host.zone());
  if (host.join_token() != 0) entry.set_join_token(host.join_token());
  into.set_last_id(std::max(into.last_id(), host.id()));
}

void update(const proto::ClusterMapCommand::Update& changes, proto::ClusterMap& into) {
  if (into.id() == 0) into.set_id(changes.id());
  into.set_last_id(std::max(into.last_id(), changes.last_id()));
  for (const auto id : changes.gone())
    erase_if(*into.mutable_hosts(), [id](const host_entry& host) { return host.id() == id; });
  for (const auto& host : changes.hosts()) put(host, into);
}

// An id is never given twice, and not before the first hosts are known.
void join(host_entry host, proto::ClusterMap& into) {
  if (into.id() == 0 || host.join_token() == 0 ||
      std::ranges::count(into.hosts(), host.join_token(), &host_entry::join_token) != 0)
    return;
  host.set_id(into.last_id() + 1);
  put(host, into);
}

using group_entry = proto::ClusterMap::Group;

void put(group_entry group, proto::ClusterMap& into) {
  if (group.ByteSizeLong() > max_group_entry_bytes) return;
  group.set_revision(into.version() + 1);
  auto& all = *into.mutable_groups();
  const auto at = std::ranges::lower_bound(all, group.name(), {}, &group_entry::name) - all.begin();
  if (find_group(into, group.name()) == nullptr) {
    if (all.size() >= max_groups) return;
    all.Add();
    std::rotate(all.pointer_begin() + at, all.pointer_end() - 1, all.pointer_end());
  }
  all.begin()[at] = std::move(group);
}

void update(const proto::ClusterMapCommand::Records& changes, proto::ClusterMap& into) {
  const auto is_current = [&](const group_entry& seen) {
    const auto* now = find_group(into, seen.name());
    return seen.revision() == (now != nullptr ? now->revision() : 0);
  };
  for (const auto& group : changes.put())
    if (is_current(group)) put(group, into);
  std::set<std::string> dropped;
  for (const auto& group : changes.drop())
    if (is_current(group)) dropped.insert(group.name());
  erase_if(*into.mutable_groups(),
           [&](const group_entry& g) { return dropped.contains(g.name()); });
}

class cluster_map_machine final : public machine {
 public:
  void apply(log_index /*first*/, frames_view commands, frames& results) override {
    for (const auto bytes : commands) {
      const auto version = cluster_map_.version();
      if (proto::ClusterMapCommand command;
          command.ParseFromString(std::string(bytes)) &&
          (takes_wishes_ || !(command.has_records() || command.has_wish())))
        planning::apply(command, cluster_map_);
      if (cluster_map_.version() != version) bytes_ = cluster_map_.SerializeAsString();
      results.add(bytes_);
    }
  }
  void set_membership(const log_id& /*at*/, const core::membership& members) override {
    takes_wishes_ = members.version() >= cluster_version::group_wishes;
  }
  void query(std::string_view /*question*/, frames& results) override { results.add(bytes_); }
  std::unique_ptr<snapshot_source> begin_snapshot() override {
    return std::make_unique<bytes_source>(bytes_);
  }
  absl::Status restore(snapshot_source& from) override {
    TROUPE_TRY_LET(const auto bytes, read_to_end(from));
    proto::ClusterMap loaded;
    if (!loaded.ParseFromString(bytes)) return absl::DataLossError("it is no list of hosts");
    cluster_map_ = std::move(loaded);
    bytes_ = cluster_map_.SerializeAsString();
    return absl::OkStatus();
  }
  // Each result is the whole state, which the digest compares.
  std::optional<uint64_t> take_checksum() override { return 0; }
  std::unique_ptr<digest_source> begin_digest() override { return digest_of(bytes_); }

 private:
  proto::ClusterMap cluster_map_;
  std::string bytes_;          // of cluster_map_
  bool takes_wishes_ = false;  // in the log of an earlier cluster version, they had no effect
};

}  // namespace

void apply(const proto::ClusterMapCommand& command, proto::ClusterMap& to) {
  const auto before = to.SerializeAsString();
  if (command.has_update()) update(command.update(), to);
  if (command.has_join()) join(command.join(), to);
  if (command.has_records()) update(command.records(), to);
  if (command.has_wish()) put(command.wish(), to);
  if (command.has_pause()) to.set_paused(command.pause());
  if (const node_id id(command.drain());
      find_host(to, id) != nullptr && !is_drained(to, id) && to.drained_size() < 16 * max_hosts)
    to.add_drained(id.value);
  erase_if(*to.mutable_drained(), [&](uint64_t id) { return id == command.undrain(); });
  if (to.SerializeAsString() != before) to.set_version(to.version() + 1);
}

const host_entry* find_host(const proto::ClusterMap& cluster_map, node_id id) {
  const auto found = std::ranges::find(cluster_map.hosts(), id.value, &host_entry::id);
  return found != cluster_map.hosts().end() ? &*found : nullptr;
}

group_kind cluster_map_kind() {
  return {
      .name = system_kind,
      .make_machine = [](const std::string&) { return std::make_shared<cluster_map_machine>(); },
      .replicas = 3};
}

}  // namespace troupe::planning
