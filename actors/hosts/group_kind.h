// Which state machine a group has. A host stores the name with each group, and starts the group
// again by it. All hosts that may get a replica need the kind under the same name.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "../machine.h"
#include "../raft.h"

namespace troupe {

class api_port;
class group_host;
class kind_monitor;
class worker_board;
struct member_options;

struct group_kind {
  std::string name;
  // Null, or an exception from either function, fails only this replica.
  std::function<std::shared_ptr<machine>(const std::string& group)> make_machine;
  // Called after each start of a replica, on a thread of the host. It must not wait for the host.
  std::function<void(const std::string& group, const raft& replica)> on_start = {};
  // A new group gets so many replicas, on any hosts. Hosts that manage themselves add those that it
  // lacks. 0: one on each host of `cluster`.
  size_t replicas = 0;
  // The program relies on the data of these groups. So once one was removed, it counts as lost, and
  // group_host::create makes an empty one in its place only if the call names the hosts.
  bool is_permanent = false;
  // Set by kind_of and entity_kind: adds the public messages of the kind with this name.
  std::function<absl::Status(const group_host&, const std::string&, api_port&)> add_to_api = {};
  std::shared_ptr<kind_monitor> monitor = nullptr;  // set by entity_kind
  std::string description = {};  // set by kind_of and entity_kind: as in command_format
  // Set by kind_of and entity_kind. A host that starts with member_options calls it first.
  std::function<absl::Status(const member_options&)> configure = {};
};

// An extension of each replica's handle (raft::extension), which the host sets before `on_start`.
struct other_groups_of_host {
  // As group_host::servers_of. Null at a plain node.
  std::function<std::vector<peer_actor>(const std::string& group)> servers_of;
  duration request_timeout = default_request_timeout;  // as in group_host_options
  std::shared_ptr<worker_board> workers = nullptr;
};

}  // namespace troupe
