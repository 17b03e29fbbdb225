// The cluster as a Redis master with replicas, each of which is a Sentinel too: the replies to ROLE
// and SENTINEL.
#pragma once

#include <string>
#include <vector>

#include "actors/messages/messages.h"
#include "actors/network/dialer.h"
#include "tools/gateway/commands/translate.h"

namespace troupe::tools {

class sentinel_view {
 public:
  // `answers`: the status of this node, and then those of the members that have answered.
  explicit sentinel_view(const std::vector<status>& answers);

  std::string role() const;
  // `names`: what clients call the master.
  std::string reply(redis::sentinel_question question, const std::vector<std::string>& names) const;

 private:
  struct member {
    node_id id;
    endpoint at;
    log_index applied;
  };

  std::string describe(const member& m, const std::string& name, const std::string& flags) const;

  std::vector<member> members_;  // that clients can reach; this node is the first
  // The leader. Without one it is this node, which holds commands until there is one.
  size_t master_ = 0;
};

}  // namespace troupe::tools
