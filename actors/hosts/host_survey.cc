#include "actors/hosts/host_survey.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include <xxhash.h>

#include "absl/strings/str_cat.h"
#include "actors/hosts/known_hosts.h"
#include "actors/protocol/messages/membership_proto.h"
#include "storage/try.h"

namespace troupe {
namespace {

// Whether both replicas are known to belong to the same group, not only to groups of one name.
bool are_peers(const replica_info& a, const replica_info& b) {
  return a.group().generation() == b.group().generation() && a.cluster() != 0 && b.cluster() != 0 &&
         !is_unrelated(a, b);
}

}  // namespace

absl::StatusOr<std::vector<proto::Group>> read_catalog(storage::group_storage& storage) {
  TROUPE_TRY_LET(const auto stored, storage.catalog());
  std::vector<proto::Group> records;
  for (const auto& [name, bytes] : stored) {
    auto& record = records.emplace_back();
    if (!record.ParseFromString(bytes) || record.name() != name)
      return absl::DataLossError(absl::StrCat("the catalog's record of ", name, " is corrupt"));
  }
  return records;
}

uint64_t origin_of(const proto::Group& group) {
  if (!group.has_first()) return group.origin();
  const auto bytes = group.first().SerializeAsString();
  return XXH3_64bits(bytes.data(), bytes.size());
}

proto::Group without_founders(proto::Group group) {
  group.set_origin(origin_of(group));
  group.clear_first();
  return group;
}

bool was_moved_away(const proto::Group& record) {
  return record.state() == proto::Group::MOVED && !record.is_name_only();
}

admin_request to_admin_request(const proto::HostRequest& request, duration timeout) {
  return {{}, host_command{request.SerializeAsString()}, timeout};
}

admin_request catalog_news(node_id host) {
  proto::HostRequest request;
  request.set_news(host.value);
  return to_admin_request(request, std::chrono::seconds(1));
}

const proto::ClusterMap::Group* find_group(const proto::ClusterMap& cluster_map,
                                           const std::string& name) {
  const auto found =
      std::ranges::lower_bound(cluster_map.groups(), name, {}, &proto::ClusterMap::Group::name);
  return found != cluster_map.groups().end() && found->name() == name ? &*found : nullptr;
}

size_t wanted_voters(const proto::ClusterMap& cluster_map, const proto::HostReply& host,
                     const proto::Group& group) {
  const auto kind = std::ranges::find(host.kinds(), group.kind(), &proto::HostReply::Kind::name);
  const auto* entry = find_group(cluster_map, group.name());
  const bool is_recorded = entry != nullptr && entry->generation() == group.generation();
  return std::max<size_t>(kind != host.kinds().end() ? kind->replicas() : 0,
                          is_recorded ? entry->voters() : 0);
}

bool is_drained(const proto::ClusterMap& cluster_map, node_id id) {
  return std::ranges::count(cluster_map.drained(), id.value) != 0;
}

bool has_kind(const proto::HostReply& reply, const std::string& kind) {
  return std::ranges::count(reply.kinds(), kind, &proto::HostReply::Kind::name) != 0;
}

bool is_permanent(const proto::HostReply& reply, const std::string& kind) {
  return std::ranges::any_of(reply.kinds(),
                             [&](const auto& k) { return k.name() == kind && k.is_permanent(); });
}

host_addresses hosts_in(const proto::HostReply& reply) {
  host_addresses hosts;
  for (const auto& host : reply.hosts()) hosts[node_id(host.id())] = host.address();
  return hosts;
}

std::string own_address_in(const proto::HostReply& reply) {
  return hosts_in(reply)[node_id(reply.id())];
}

core::membership members_in(const replica_info& r) {
  return from_proto(r.members()).value_or(core::membership());
}

bool is_replaced(const replica_info& leader, node_id id) {
  return std::ranges::any_of(leader.followers(), [id](const auto& follower) {
    return follower.id() == id.value && follower.state() == "replaced";
  });
}

bool is_unrelated(const replica_info& r, const replica_info& leader) {
  if (r.cluster() == 0 || leader.cluster() == 0) return false;
  return r.cluster() != leader.cluster() ||
         core::are_different_foundings(core::founding_id(r.founding()),
                                       core::founding_id(leader.founding()));
}

bool is_of_same_group(const replica_info& r, const replica_info& leader) {
  return r.group().generation() == leader.group().generation() && !is_unrelated(r, leader);
}

bool runs_as_member(const replica_info* r, const replica_info& leader, node_id id) {
  return r != nullptr && r->failure().empty() && is_of_same_group(*r, leader) &&
         !is_replaced(leader, id);
}

bool has_vanished(const replica_info* r, const replica_info& leader, node_id id) {
  const bool is_live = r != nullptr && r->group().state() == proto::Group::LIVE;
  return is_live ? is_replaced(leader, id) : members_in(leader).incarnation_of(id) != 0;
}

// -- the group ------------------------------------------------------------------------------------

const replica_info* host_survey::at(node_id host) const {
  const auto reply = replies.find(host);
  return reply == replies.end() || reply->second.replicas().empty() ? nullptr
                                                                    : &reply->second.replicas(0);
}

const replica_info* host_survey::counted_at(node_id host) const {
  return foreign.contains(host) ? nullptr : at(host);
}

bool host_survey::has_quorum(const replica_info& r) const {
  const auto is_peer = [&](node_id id) { return at(id) != nullptr && are_peers(*at(id), r); };
  return members_in(r).satisfied(core::quorum_kind::read, is_peer);
}

// A record is foreign if its own group has no quorum, while a conflicting group of the same name
// has one. They conflict if they are unrelated in one generation, or if their hosts are estranged.
void host_survey::find_foreign(const host_survey& hosts) {
  foreign.clear();
  for (const auto& [host, reply] : replies) {
    const auto* r = at(host);
    const auto outweighs = [&, id = host](const auto& entry) {
      const auto* other = at(entry.first);
      if (other == nullptr || are_peers(*r, *other)) return false;
      const bool is_rival =
          r->group().generation() == other->group().generation() && is_unrelated(*r, *other);
      return (is_rival || hosts.are_estranged(id, entry.first)) && has_quorum(*other);
    };
    if (r != nullptr && std::ranges::any_of(replies, outweighs) && !has_quorum(*r))
      foreign.insert(host);
  }
}

std::vector<node_id> host_survey::earlier_than(uint64_t generation) const {
  std::vector<node_id> found;
  for (const auto& [host, reply] : replies)
    if (const auto* r = counted_at(host); r != nullptr && r->group().generation() < generation)
      found.push_back(host);
  return found;
}

std::optional<proto::Group> host_survey::newest() const {
  const auto rank = [](const proto::Group& g) {
    return std::tuple(g.generation(), g.state() == proto::Group::REMOVED, g.has_first(),
                      g.state() == proto::Group::LIVE);
  };
  std::optional<proto::Group> found;
  for (const auto& [host, reply] : replies)
    if (const auto* r = counted_at(host);
        r != nullptr && (!found || rank(r->group()) > rank(*found)))
      found = r->group();
  return found;
}

const replica_info* host_survey::bootstrapped() const {
  const auto group = newest();
  if (!group || group->state() == proto::Group::REMOVED) return nullptr;
  const replica_info* latest = nullptr;
  for (const auto& [host, reply] : replies) {
    const auto* r = counted_at(host);
    if (r != nullptr && r->group().generation() == group->generation() &&
        !r->members().nodes().empty() &&
        (latest == nullptr || r->members_at().index() > latest->members_at().index()))
      latest = r;
  }
  return latest;
}

core::membership host_survey::waiting_founders() const {
  const auto group = newest();
  if (!group || group->state() != proto::Group::LIVE || bootstrapped() != nullptr) return {};
  return from_proto(group->first()).value_or(core::membership());
}

node_id host_survey::leader() const {
  const auto generation = newest().value_or(proto::Group()).generation();
  node_id found;
  uint64_t greatest = 0;
  for (const auto& [host, reply] : replies) {
    const auto* r = counted_at(host);
    if (r == nullptr || r->group().generation() != generation || r->term() < greatest) continue;
    if (r->term() > greatest) found = {};  // the leader of an earlier term is outdated
    greatest = r->term();
    if (r->leader() == host.value && r->failure().empty()) found = host;
  }
  return found;
}

size_t host_survey::count_quorums() const {
  const auto generation = newest().value_or(proto::Group()).generation();
  std::vector<const replica_info*> quorums;  // a replica of each
  for (const auto& [host, reply] : replies) {
    const auto* r = at(host);
    if (r == nullptr || r->group().generation() != generation || r->cluster() == 0) continue;
    const auto is_other = [&](const replica_info* counted) { return is_unrelated(*counted, *r); };
    if (has_quorum(*r) && std::ranges::all_of(quorums, is_other)) quorums.push_back(r);
  }
  return quorums.size();
}

// -- the hosts ------------------------------------------------------------------------------------

std::set<node_id> host_survey::cluster() const {
  std::set<node_id> ids;
  for (const auto& [host, reply] : replies)
    for (const auto id : reply.cluster()) ids.emplace(id);
  return ids;
}

bool host_survey::is_majority_of_cluster(const std::set<node_id>& hosts) const {
  const auto all = cluster();
  const auto count = std::ranges::count_if(all, [&](node_id id) { return hosts.contains(id); });
  return 2 * static_cast<size_t>(count) > all.size();
}

bool host_survey::are_estranged(node_id a, node_id b) const {
  const auto disputes = [this](node_id host, node_id other) {
    const auto remembered = incarnation_met(replies.at(host), other);
    const auto actual = replies.at(other).incarnation();
    return remembered != 0 && actual != 0 && remembered != actual;
  };
  return has_answered(a) && has_answered(b) && disputes(a, b) && disputes(b, a);
}

// A host that reports no incarnation remembers nobody. It is left out, since the
// result would otherwise never become true.
bool host_survey::have_met() const {
  const auto all = cluster();
  const auto can_meet = [&](const auto& entry) {
    return all.contains(entry.first) && entry.second.incarnation() != 0;
  };
  for (const auto& one : replies)
    for (const auto& other : replies)
      if (can_meet(one) && can_meet(other) && one.first != other.first &&
          incarnation_met(one.second, other.first) == 0)
        return false;
  return true;
}

std::set<node_id> host_survey::witnesses(const host_addresses& known) const {
  const auto all = cluster();
  std::set<node_id> found;
  for (const auto& entry : replies) {
    const auto& own = entry.second;
    const auto agrees = [&](const auto& host) {
      const auto other = host.first;
      if (!has_answered(other)) return incarnation_met(own, other) != 0;
      const auto remembered = incarnation_met(replies.at(other), entry.first);
      return other == entry.first || remembered == own.incarnation() ||
             (remembered == 0 && !all.contains(other));
    };
    if (own.incarnation() != 0 && std::ranges::all_of(known, agrees)) found.insert(entry.first);
  }
  return found;
}

}  // namespace troupe
