// Sends the manager's requests to the hosts. Each gets one answer, in a later step of the actor.
#pragma once

#include <functional>
#include <string>

#include "actors/hosts/placement/host_parts.h"
#include "actors/hosts/placement/planner.h"
#include "caf/typed_event_based_actor.hpp"

namespace troupe::planning {

using manager_actor = caf::typed_actor<reacts_to<tick>>;

class host_asker {
 public:
  host_asker(manager_actor::pointer self, const host_parts& host) : self_(self), host_(host) {}

  // Returns false, and never calls `then`, for a host that answers no pulses.
  bool ask(node_id id, admin_request request, const std::function<void(const admin_reply&)>& then);
  // Asks these hosts and this one at the same time. An empty name lists all groups.
  void survey(host_ids ids, const std::string& name, duration timeout,
              std::function<void(host_survey)> then);

 private:
  manager_actor::pointer self_;
  const host_parts& host_;
};

}  // namespace troupe::planning
