// What a host remembers of itself and of the others: its last addresses, and which data directory
// each other host had when they first met. One thread at a time; it waits for the disk.
#pragma once

#include <memory>
#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "actors/hosts/host_links.h"
#include "storage/groups/group_storage.h"
#include "troupe/proto/host.pb.h"

namespace troupe {

// The data directory that `host` remembers of `other`; 0 if it has not met `other`.
inline uint64_t incarnation_met(const auto& host, node_id other) {
  for (const auto& met : host.met())
    if (met.id() == other.value) return met.incarnation();
  return 0;
}

// A map that has only the id, for a cluster whose hosts are not known yet.
proto::ClusterMap cluster_map_with_id(uint64_t id);

absl::StatusOr<proto::HostRecord> read_host_record(storage::group_storage& storage);

class known_hosts {
 public:
  struct options {
    std::shared_ptr<storage::group_storage> storage;
    std::string address;
    host_addresses cluster;
    bool is_cluster_given = true;  // or it has only this host, by default
    uint64_t incarnation = 0;      // for a new record
    bool is_managed = false;
  };

  // Records this start. A full disk is no error. `catalog` stands in for the record in a directory
  // of a version that kept none.
  static absl::StatusOr<known_hosts> load(options o, proto::HostRecord stored,
                                          const std::vector<proto::Group>& catalog);

  // Whether the host's address and all of its `cluster` changed at once: the whole cluster has
  // moved, or this is a copy of it. That holds until the address changes again.
  bool is_relocated() const { return record_.relocated(); }
  // This host's address at its previous start; empty if it is not known.
  const std::string& last_address() const { return last_address_; }
  std::set<node_id> met() const;
  // The hosts that an operator has declared gone for good.
  std::set<node_id> forgotten() const;
  // False if either host remembers a different data directory (incarnation) of the other, or if
  // `other` reports none. Its catalog may then be that of another cluster, and a host that believed
  // it could delete replicas of groups that still exist.
  bool agrees_on_incarnations(const proto::HostReply& other, node_id self) const;
  void describe(proto::HostReply& reply) const;
  const proto::HostRecord& record() const { return record_; }
  const proto::ClusterMap& cluster_map() const { return record_.cluster_map(); }

  // Remembers the host's data directory, unless one is remembered already. If a later directory
  // replaced the first, a host that has lost its disk would pass for the original.
  absl::Status meet(node_id id, uint64_t incarnation);
  // Replaces what is known of a host; 0 forgets it.
  absl::Status remember(node_id id, uint64_t incarnation);
  absl::Status keep(const proto::ClusterMap& cluster_map);
  absl::Status keep_cluster_map_id(uint64_t id);
  // Clears HostRecord.is_new.
  absl::Status settle();

 private:
  absl::Status save(proto::HostRecord record);

  std::shared_ptr<storage::group_storage> storage_;
  proto::HostRecord record_;
  std::string last_address_;
  bool has_durable_incarnation_ = false;
};

}  // namespace troupe
