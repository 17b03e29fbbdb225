// The replicas of one host, and its catalog of groups.
//
// A replica exists only on an order, never because a message names its group. Its record is durable
// before its files are made, and the record of its end before they are deleted. That record stays,
// so that a late order does not bootstrap the group again.
//
// One thread at a time may change the set, and waits for the disk. Any thread may read it.
#pragma once

#include <atomic>
#include <future>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <random>
#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "actors/hosts/group_kind.h"
#include "actors/hosts/host_links.h"
#include "actors/node.h"
#include "storage/groups/group_storage.h"
#include "troupe/proto/host.pb.h"

namespace troupe {

class replica_set {
 public:
  struct options {
    node_options node;  // what all replicas have in common; `replica` has the host
    std::vector<group_kind> kinds;
    std::shared_ptr<storage::group_storage> storage;
    std::shared_ptr<host_links> links;
    server_actor router;
    std::shared_ptr<std::atomic<uint64_t>> version;  // of the catalog; it counts the changes
    std::map<std::string, std::set<log_index>> skip_entries = {};  // by group
    duration request_timeout = default_request_timeout;
  };
  struct replica {
    proto::Group record;
    absl::StatusOr<raft> node = absl::NotFoundError("this host has no replica of the group");
    std::set<node_id> absent = {};  // as in replica_context; only the order to start knows them

    bool runs() const { return node.ok() && !node->board()->ended(); }
    // It has not been stopped on purpose.
    bool has_failed() const { return !node.ok() || node->metrics().life == node_life::failed; }
  };

  replica_set(caf::actor_system& system, options o);

  // Reads the catalog, and returns it.
  absl::StatusOr<std::vector<proto::Group>> load();
  // Starts its replicas. One that cannot start is no error. So many `threads` open their files
  // first; with 0, each replica's are opened as it starts.
  void start_all(size_t threads);
  // Idempotent. kAborted: try again.
  absl::Status start(const proto::Group& wanted, const std::set<node_id>& absent = {});
  // The first step of that: saves the record, unless it is there.
  absl::Status record(const proto::Group& wanted);
  // Starts a replica again that has failed, or finishes deleting one.
  absl::Status restart(const std::string& name);
  // Keeps another host's record, if it is news and the group has no replica here.
  absl::Status note(const proto::Group& other);
  // Records the end of the replica, and stops it. Idempotent.
  absl::Status stop(const proto::Group& ended);
  // Deletes the files after that. kAborted while the replica's actors hold them.
  absl::Status erase(const std::string& name);
  // Stops all replicas for good, and lets go of the storage.
  void close();
  // The groups whose replica was started, stopped or could not start since the last call.
  std::set<std::string> take_changed() { return std::exchange(changed_, {}); }
  void count_change() const { ++*options_.version; }
  uint64_t version() const { return *options_.version; }

  const node_config& config() const { return options_.node; }
  const std::vector<group_kind>& kinds() const { return options_.kinds; }
  std::optional<replica> find(const std::string& name) const;
  std::optional<replica> find(group_id group) const;
  // Whether the record of this group's name is LIVE and of the same generation.
  bool has_live(const proto::Group& group) const;
  size_t count_records() const;
  // Those that are LIVE.
  std::vector<replica> all() const;
  std::vector<replica> catalog() const;
  // The nodes that may still hold files, those that were stopped among them.
  std::vector<raft> nodes() const;

 private:
  void open_all(size_t threads);
  absl::Status record(const proto::Group& wanted, const std::optional<replica>& before);
  absl::Status check_new(const proto::Group& wanted, const proto::Group* before) const;
  absl::Status check_hash(const std::string& name) const;
  absl::Status start_again(const replica& before, const proto::Group& wanted,
                           const std::set<node_id>& absent);
  void set_absent(const std::string& name, const std::set<node_id>& absent);
  absl::Status save(const proto::Group& record);
  // One that `joins` must find no data: kAlreadyExists.
  absl::Status run(const proto::Group& record, bool joins = false);
  absl::StatusOr<raft> start_node_of(const proto::Group& record, bool joins);
  void set_node(const std::string& name, absl::StatusOr<raft> node);
  const group_kind* kind_named(const std::string& name) const;

  caf::actor_system& system_;
  options options_;
  std::mt19937_64 rng_;
  std::set<std::string> changed_;
  // From open_all() until the replica starts.
  std::map<std::string, std::future<absl::StatusOr<storage::group_files>>> opened_;
  mutable std::mutex mutex_;
  std::map<group_id, replica> replicas_;
  std::vector<raft> exiting_;
};

}  // namespace troupe
