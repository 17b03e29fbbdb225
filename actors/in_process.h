// A network for nodes in one process. Its resolver hands out the servers themselves, so messages
// are not encoded, and nodes share batches in memory. A node that is not added yet is like one that
// does not answer.
#pragma once

#include <map>
#include <memory>
#include <mutex>

#include <caf/send.hpp>

#include "protocol/server/resolver.h"
#include "raft.h"

namespace troupe {

class in_process_network {
 public:
  // Thread safe, like the resolver.
  void add(const raft& node) { add(node.id(), node.server()); }
  // The same for a host of groups.
  void add(node_id id, const server_actor& server) {
    std::lock_guard lock(mutex_);
    servers_.insert_or_assign(id, server);
  }

  // For node_options. It keeps the network alive, and returns an empty handle for a node that was
  // not added.
  static resolver resolver_of(std::shared_ptr<in_process_network> network) {
    return [network](const server_actor&, node_id id, const std::string&) -> peer_actor {
      std::lock_guard lock(network->mutex_);
      const auto it = network->servers_.find(id);
      return it == network->servers_.end() ? peer_actor{} : peer_actor{it->second};
    };
  }

 private:
  std::mutex mutex_;
  std::map<node_id, server_actor> servers_;
};

}  // namespace troupe
