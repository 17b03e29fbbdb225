// What the hosts that answer say of one group and of each other, and what follows from that.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <vector>

#include "absl/status/statusor.h"
#include "actors/core/membership.h"
#include "actors/hosts/host_links.h"
#include "storage/groups/group_storage.h"
#include "troupe/proto/host.pb.h"

namespace troupe {

using replica_info = proto::HostReply::Replica;

absl::StatusOr<std::vector<proto::Group>> read_catalog(storage::group_storage& storage);
// A hash of the group's founders. It tells apart unrelated groups of one name and generation.
uint64_t origin_of(const proto::Group& group);
// The record with only the hash of `first`. A replica whose record has `first` is a founder.
proto::Group without_founders(proto::Group group);
// Whether the host of this record had a replica, which has left it.
bool was_moved_away(const proto::Group& record);

admin_request to_admin_request(const proto::HostRequest& request, duration timeout);
// Tells the own registry that the catalog of that host has changed; 0: of any.
admin_request catalog_news(node_id host);

// No group has this name, so a list of it has only the hosts.
inline constexpr char only_hosts[] = ".";
// Likewise. A list of it also has the descriptions of the kinds.
inline constexpr char only_programs[] = "..";

bool is_drained(const proto::ClusterMap& cluster_map, node_id id);
// Null if the cluster map lacks it.
const proto::ClusterMap::Group* find_group(const proto::ClusterMap& cluster_map,
                                           const std::string& name);
// `host` lists the kinds of its program.
size_t wanted_voters(const proto::ClusterMap& cluster_map, const proto::HostReply& host,
                     const proto::Group& group);
bool has_kind(const proto::HostReply& reply, const std::string& kind);
bool is_permanent(const proto::HostReply& reply, const std::string& kind);
host_addresses hosts_in(const proto::HostReply& reply);
std::string own_address_in(const proto::HostReply& reply);
core::membership members_in(const replica_info& r);
// Whether the leader finds that member with another data directory than it had.
bool is_replaced(const replica_info& leader, node_id id);
// Whether the replicas belong to two different groups of the same name. False if one of them
// reports no cluster id.
bool is_unrelated(const replica_info& r, const replica_info& leader);
bool is_of_same_group(const replica_info& r, const replica_info& leader);
// In these two, `r` is what the member's host lists, and may be null.
bool runs_as_member(const replica_info* r, const replica_info& leader, node_id id);
// Whether the data that the member once had is gone for certain, as after the loss of a disk.
bool has_vanished(const replica_info* r, const replica_info& leader, node_id id);

struct host_survey {
  // Null unless that host has answered, and has a record of the group.
  const replica_info* at(node_id host) const;
  bool has_answered(node_id host) const { return replies.contains(host); }

  // Fills in `foreign`. `hosts` has what the hosts say of each other; it may be this survey.
  void find_foreign(const host_survey& hosts);
  // Whether each of two hosts remembers another data directory of the other. A host that has lost
  // its disk remembers nothing, so they belong to two clusters that had the same addresses.
  bool are_estranged(node_id a, node_id b) const;

  // The next five leave out the records of `foreign`.
  // The hosts whose record is of a generation before this one.
  std::vector<node_id> earlier_than(uint64_t generation) const;
  // A record of the newest generation. It prefers that of a removal, then a founder's, then that of
  // any live replica.
  std::optional<proto::Group> newest() const;
  // A replica of the newest generation that has members; null if there is none.
  const replica_info* bootstrapped() const;
  // The first members, if a founder has answered but no replica has bootstrapped; else empty.
  core::membership waiting_founders() const;
  // The host that leads the newest generation in the greatest term; 0 if there is none.
  node_id leader() const;
  // How many unrelated groups have enough replicas of the newest generation to elect a leader.
  size_t count_quorums() const;

  // The hosts of `cluster`, as those that answered have it.
  std::set<node_id> cluster() const;
  bool is_majority_of_cluster(const std::set<node_id>& hosts) const;
  // Whether all hosts of cluster() that answered remember each other.
  bool have_met() const;
  // The hosts that can say which group names the silent hosts among `known` have. Without them, no
  // group could be created while a host is down. A witness has learnt the catalog of each silent
  // host, and still has the data directory that the other hosts remember.
  std::set<node_id> witnesses(const host_addresses& known) const;

  std::map<node_id, proto::HostReply> replies;
  // The hosts whose record is of another group than the one of this name that has a quorum. Its
  // generation, term or end says nothing about that group.
  std::set<node_id> foreign = {};

 private:
  const replica_info* counted_at(node_id host) const;
  // Whether the replicas of the same group as `r` are enough to elect a leader.
  bool has_quorum(const replica_info& r) const;
};

}  // namespace troupe
