// The replicas of one host, and its catalog of groups.
//
// A replica exists only on an order, never because a message names its group. Its record is durable
// before its files are made, and the record of its end before they are deleted. That record stays,
// so that a late order does not bootstrap the group again.
//
// One thread at a time may change the set, and waits for the disk. Any thread may read it.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <random>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "actors/groups/group_kind.h"
#include "actors/groups/host_links.h"
#include "actors/node.h"
#include "proto/host.pb.h"
#include "storage/groups/group_storage.h"

namespace troupe {

class replica_set {
 public:
  struct options {
    node_options node;  // what all replicas have in common; `replica` has the host
    std::vector<group_kind> kinds;
    std::shared_ptr<storage::group_storage> storage;
    std::shared_ptr<host_links> links;
    server_actor router;
  };
  struct replica {
    proto::Group record;
    absl::StatusOr<raft> node = absl::NotFoundError("this host has no replica of the group");
  };

  replica_set(caf::actor_system& system, options o);

  // Starts the replicas of the catalog. One that cannot start is no error.
  absl::Status load();
  // Idempotent. kAborted: try again.
  absl::Status start(const proto::Group& wanted);
  // Records the end of the replica, and stops it. Idempotent.
  absl::Status stop(const proto::Group& ended);
  // Deletes the files after that. kAborted while the replica's actors hold them.
  absl::Status erase(const std::string& name);
  // Stops all replicas for good, and lets go of the storage.
  void close();

  std::optional<replica> find(const std::string& name) const;
  // Those that are LIVE.
  std::vector<replica> all() const;

 private:
  absl::Status check_new(const proto::Group& wanted, const proto::Group* before) const;
  absl::Status save(const proto::Group& record);
  // One that `joins` must find no data: kAlreadyExists.
  absl::Status run(const proto::Group& record, bool joins = false);
  absl::StatusOr<raft> start_node_of(const proto::Group& record, bool joins);
  void set_node(const std::string& name, absl::StatusOr<raft> node);
  const group_kind* kind_named(const std::string& name) const;

  caf::actor_system& system_;
  options options_;
  std::mt19937_64 rng_;
  mutable std::mutex mutex_;
  std::map<group_id, replica> replicas_;
};

}  // namespace troupe
