// The data that makes a node a replica on a host. All fields are empty for a plain node.
#pragma once

#include <memory>
#include <set>
#include <string>

#include "../../core/messages.h"

namespace troupe {

class observed;
struct host_context;
struct node_policy;

struct replica_context {
  std::shared_ptr<host_context> host = nullptr;
  std::string name = {};
  group_id group = {};
  uint64_t identity = 0;  // differs between groups that had the same name
  // The founders that the bootstrap need not wait for: they are down, and known never to have had
  // the group.
  std::set<node_id> absent = {};
  // Turns the fields above into what the node's actors know of their host.
  std::shared_ptr<const node_policy> (*make_policy)(
      const replica_context&, node_id, std::shared_ptr<const observed> board) = nullptr;
};

}  // namespace troupe
