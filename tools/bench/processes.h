// A cluster of real nodes on this machine, each a process with its log on the disk.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "actors/network/dialer.h"

namespace troupe::bench {

// Ports that are free now, and differ; fewer if there are no more.
std::vector<uint16_t> free_ports(size_t count);

class processes {
 public:
  // `program` is the node's, and `machine` its flag. When this returns, the cluster has a leader
  // and serves. Its data is below `dir`.
  static absl::StatusOr<std::unique_ptr<processes>> start(const std::string& program,
                                                          const std::string& machine,
                                                          size_t members, const std::string& dir);
  // Kills them.
  ~processes();

  const std::vector<int>& pids() const { return pids_; }
  const endpoint& leader() const { return clients_[leader_]; }
  // Some follower; the leader when it is alone.
  const endpoint& follower() const { return clients_[(leader_ + 1) % clients_.size()]; }

 private:
  processes() = default;
  absl::Status await_leader();

  std::vector<int> pids_;
  std::vector<endpoint> clients_;  // at which each serves its clients
  size_t leader_ = 0;
};

}  // namespace troupe::bench
