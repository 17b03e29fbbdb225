// An operator's changes of groups. On managed hosts each is recorded as a wish in the system group,
// and the call waits until the planner has carried it out. After kUnavailable the planner goes on.
//
// Without management, group_admin makes the change itself.
#pragma once

#include <functional>
#include <string>

#include "actors/hosts/group_admin.h"

namespace troupe {

class group_wishes {
 public:
  // Whether the planner leaves the group where the move puts it.
  enum class pin : uint8_t { no, yes };

  // `admin` must outlive it.
  group_wishes(group_admin& admin, bool are_hosts_managed)
      : admin_(admin), are_hosts_managed_(are_hosts_managed) {}

  // As in group_admin.
  absl::Status create(const std::string& name, const std::string& kind, const host_addresses& on);
  absl::Status remove(const std::string& name);
  absl::Status move(const std::string& name, node_id from, node_id to, const std::string& address,
                    pin pins);
  // Lets the planner place the group again.
  absl::Status unpin(const std::string& name);

 private:
  bool ask_if_planner_takes_wishes();
  absl::Status check_target(node_id host, const std::string& kind) const;
  absl::Status record(const proto::ClusterMap::Group& wish);
  absl::Status await(const std::string& name,
                     const std::function<bool(const host_survey&)>& is_done);

  group_admin& admin_;
  const bool are_hosts_managed_;
  host_survey hosts_;  // of the system group
};

}  // namespace troupe
