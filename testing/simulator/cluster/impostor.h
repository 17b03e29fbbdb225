// A process that an operator starts by mistake under the id of a member: on a copy of its data
// directory, on an empty one, or on a restored one.
//
// The judge does not know the impostor's disk. So if the cluster counts a vote or an
// acknowledgement of it, the invariants break. Clients of the simulation do not reach it; other
// nodes do. On a host, only its replica of the main group runs.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "actors/group_host.h"
#include "testing/simulator/cluster/cluster.h"

namespace troupe::sim {

class impostor {
 public:
  struct options {
    node_id id;
    std::shared_ptr<storage::memory_env> files;
    node_id place;             // in the network: `id` while that node is down, or elsewhere(id)
    core::membership genesis;  // the first membership that the process is started with
  };

  // Fails if the storage cannot be opened, or if the node or host cannot start.
  static absl::StatusOr<std::unique_ptr<impostor>> start(cluster& c, const options& o);
  // Kills the process.
  ~impostor();
  impostor(const impostor&) = delete;
  impostor& operator=(const impostor&) = delete;

  raft& handle() { return *handle_; }
  // Why the node has stopped by itself; empty while it runs.
  std::string failure() const;
  // The greatest index of a command that its machine has applied.
  log_index applied() const { return machine_->last_index(); }

 private:
  impostor(network& net, node_id place) : net_(net), place_(place) {}

  absl::Status start_as_node(cluster& c, const options& o, const endpoint& at);
  absl::Status start_as_host(cluster& c, const options& o, const endpoint& at);

  network& net_;
  const node_id place_;
  std::shared_ptr<ledger> machine_;
  std::optional<raft> handle_;  // on a host, once the replica has started
  std::optional<group_host> host_;
  std::shared_ptr<impostor*> self_ = std::make_shared<impostor*>(this);  // for the host's actors
};

// The last entry that a node with these files has acknowledged; nothing when they do not open.
std::optional<log_id> end_of_log(const cluster& c, node_id id, storage::memory_env files);

// Does to `files` what `ctl recover` does, for a node at `address`.
absl::Status recover(const cluster& c, node_id id, storage::memory_env& files,
                     const std::string& address);

}  // namespace troupe::sim
