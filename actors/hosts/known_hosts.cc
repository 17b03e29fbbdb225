#include "actors/hosts/known_hosts.h"

#include <algorithm>
#include <utility>

#include "actors/protocol/messages/membership_proto.h"
#include "proto/trace.h"
#include "storage/try.h"

namespace troupe {
namespace {

constexpr int max_remembered_hosts = 4096;

bool is_unknown_or_same(uint64_t remembered_incarnation, uint64_t actual_incarnation) {
  return remembered_incarnation == 0 || remembered_incarnation == actual_incarnation;
}

bool shares_an_address(const host_addresses& cluster, const auto& nodes) {
  return std::ranges::any_of(nodes, [&](const auto& node) {
    const auto named = cluster.find(node_id(node.id()));
    return named != cluster.end() && named->second == node.address();
  });
}

bool has_relocated(const proto::HostRecord& last, const known_hosts::options& now,
                   const std::vector<proto::Group>& catalog) {
  if (last.address() == now.address) return last.relocated();
  if (!now.is_cluster_given || catalog.empty()) return false;
  if (!last.address().empty()) return !shares_an_address(now.cluster, last.cluster());
  // Without a record of the last start, only the founders' addresses tell where the hosts were.
  return std::ranges::none_of(catalog, [&](const proto::Group& group) {
    return shares_an_address(now.cluster, group.first().nodes());
  });
}

}  // namespace

proto::ClusterMap cluster_map_with_id(uint64_t id) {
  proto::ClusterMap cluster_map;
  cluster_map.set_id(id);
  return cluster_map;
}

absl::StatusOr<proto::HostRecord> read_host_record(storage::group_storage& storage) {
  TROUPE_TRY_LET(const auto bytes, storage.host_record());
  proto::HostRecord record;
  if (!record.ParseFromString(bytes)) return absl::DataLossError("the host's record is corrupt");
  return record;
}

absl::StatusOr<known_hosts> known_hosts::load(options o, proto::HostRecord stored,
                                              const std::vector<proto::Group>& catalog) {
  known_hosts known;
  known.storage_ = o.storage;
  known.record_ = std::move(stored);
  auto& record = known.record_;
  const auto bytes = record.SerializeAsString();
  known.has_durable_incarnation_ = record.incarnation() != 0;
  record.set_is_new(o.is_managed &&
                    (record.is_new() || (record.incarnation() == 0 && catalog.empty())));
  if (record.incarnation() == 0) record.set_incarnation(o.incarnation);
  record.set_relocated(has_relocated(record, o, catalog));
  if (record.relocated() && record.address() != o.address) {
    TROUPE_EVENT(warn) << "this host's address and all addresses in `cluster` are new, so its "
                          "groups look for their members only at the addresses in `cluster`";
    if (record.has_cluster_map())
      *record.mutable_cluster_map() = cluster_map_with_id(record.cluster_map().id());
  }
  if (!o.is_managed) record.clear_cluster_map();
  known.last_address_ = record.address();
  record.set_address(o.address);
  record.clear_cluster();
  for (const auto& [id, address] : o.cluster) to_proto(id, {address}, record.add_cluster());
  if (record.SerializeAsString() == bytes) return known;
  const auto saved = known.save(record);
  if (!absl::IsResourceExhausted(saved)) TROUPE_TRY(saved);
  return known;
}

absl::Status known_hosts::save(proto::HostRecord record) {
  TROUPE_TRY(storage_->put_host_record(record.SerializeAsString()));
  record_ = std::move(record);
  has_durable_incarnation_ = true;
  return absl::OkStatus();
}

std::set<node_id> known_hosts::met() const {
  std::set<node_id> ids;
  for (const auto& host : record_.met())
    if (host.incarnation() != 0) ids.emplace(host.id());
  return ids;
}

std::set<node_id> known_hosts::forgotten() const {
  std::set<node_id> ids;
  for (const auto& host : record_.met())
    if (host.incarnation() == 0) ids.emplace(host.id());
  return ids;
}

bool known_hosts::agrees_on_incarnations(const proto::HostReply& other, node_id self) const {
  const auto remembered_here = incarnation_met(record_, node_id(other.id()));
  const auto remembered_there = incarnation_met(other, self);
  return other.incarnation() != 0 && is_unknown_or_same(remembered_here, other.incarnation()) &&
         is_unknown_or_same(remembered_there, record_.incarnation());
}

void known_hosts::describe(proto::HostReply& reply) const {
  if (has_durable_incarnation_) reply.set_incarnation(record_.incarnation());
  *reply.mutable_met() = record_.met();
}

absl::Status known_hosts::meet(node_id id, uint64_t incarnation) {
  const bool is_new = incarnation != 0 && incarnation_met(record_, id) == 0;
  return is_new ? remember(id, incarnation) : absl::OkStatus();
}

absl::Status known_hosts::keep(const proto::ClusterMap& cluster_map) {
  if (cluster_map.id() == record_.cluster_map().id() &&
      cluster_map.generation() == record_.cluster_map().generation() &&
      cluster_map.version() == record_.cluster_map().version())
    return absl::OkStatus();
  auto next = record_;
  *next.mutable_cluster_map() = cluster_map;
  return save(std::move(next));
}

absl::Status known_hosts::settle() {
  if (!record_.is_new()) return absl::OkStatus();
  auto next = record_;
  next.set_is_new(false);
  return save(std::move(next));
}

absl::Status known_hosts::keep_cluster_map_id(uint64_t id) {
  return id == cluster_map().id() ? absl::OkStatus() : keep(cluster_map_with_id(id));
}

absl::Status known_hosts::remember(node_id id, uint64_t incarnation) {
  auto next = record_;
  auto& all = *next.mutable_met();
  const auto found = std::ranges::find(all, id.value, &proto::KnownHost::id);
  if (found == all.end() && all.size() >= max_remembered_hosts)
    return absl::FailedPreconditionError("a host remembers at most 4096 others");
  auto* host = found == all.end() ? all.Add() : &*found;
  host->set_id(id.value);
  host->set_incarnation(incarnation);
  return save(std::move(next));
}

}  // namespace troupe
