// Creates and removes groups for the manager. Those steps block (group_admin.h), so each job has a
// thread, and one runs at a time.
#pragma once

#include <functional>
#include <future>
#include <map>
#include <string>
#include <vector>

#include "actors/hosts/placement/host_parts.h"

namespace troupe::planning {

class group_jobs {
 public:
  explicit group_jobs(const host_parts& host) : host_(host) {}

  // Takes the result of the job that has ended. Returns whether the next one may begin.
  bool collect();
  bool has_found_system_group() const { return has_found_system_group_; }
  // In a cluster that opts in, that fails until the running hosts have the option.
  void create_system_group();
  // Begins one of them. They take turns, so one that fails holds up no other.
  void run_next(const std::vector<proto::ClusterMap::Group>& wishes);
  // Why the last attempts of those wishes have failed, by group.
  const std::map<std::string, std::string>& failures() const { return failures_; }

 private:
  void launch(const std::string& group, std::function<absl::Status(const host_parts&)> job);

  const host_parts& host_;
  std::string group_;  // of the last job
  std::shared_ptr<std::promise<absl::Status>> promise_;
  std::future<absl::Status> result_;
  std::map<std::string, std::string> failures_;
  bool has_found_system_group_ = false;
};

}  // namespace troupe::planning
