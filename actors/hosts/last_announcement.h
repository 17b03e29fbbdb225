// What the planner has last told this host (placement/README.md). Thread safe.
#pragma once

#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "actors/hosts/host_links.h"
#include "troupe/proto/host.pb.h"

namespace troupe {

// The system group, whose leader's host runs the planner.
inline constexpr char system_group[] = "troupe.hosts", system_kind[] = "troupe::hosts";

class last_announcement {
 public:
  // It begins with the cluster map of the record, so a restart needs no system group.
  last_announcement(std::shared_ptr<host_links> links, node_id id, const proto::HostRecord& stored,
                    instant now);

  // Its hosts become this host's `cluster`. False if it is outdated, of another cluster, or has no
  // hosts.
  bool set(const proto::Announcement& next, instant now);
  // Nothing unless the hosts manage themselves.
  std::optional<proto::Announcement> get(instant now) const;

  // As in proto::HostRecord. Only a new host waits for the planner: if all hosts did, one failure
  // would make them all unready.
  bool is_new() const;
  // Empty unless the host is new, or drained and empty.
  std::string why_unready() const;

 private:
  const std::shared_ptr<host_links> links_;
  const node_id id_;
  const uint64_t incarnation_;
  mutable std::mutex mutex_;
  proto::Announcement last_;
  instant at_;
  std::string awaits_;  // empty for good once the host is not new any more
};

}  // namespace troupe
