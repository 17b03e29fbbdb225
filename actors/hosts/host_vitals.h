// What probes and the service manager want to know of a host. Reading it asks no actor.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "actors/group_host.h"
#include "actors/hosts/placement/host_parts.h"
#include "actors/protocol/edge/stopping.h"

namespace troupe {

struct host_vitals {
  static host_vitals of(const group_host& host);
  // Sorted by name.
  static std::vector<replica_set::replica> replicas_of(const group_host& host);
  static std::vector<monitoring::group_health> health_of(const group_host& host);
  static const planning::host_parts& parts_of(const group_host& host);
  static shutdown_hook& shutdown_hook_of(const group_host& host);
  // That of the first kind that has one; null if none has.
  static std::shared_ptr<kind_monitor> monitor_of(const group_host& host);
  static std::shared_ptr<worker_board> workers_of(const group_host& host);
  // Nothing unless the hosts manage themselves.
  static std::optional<proto::Announcement> announcement_of(const group_host& host);

  bool is_stopping = false, has_exited = false;
  std::string failure;  // why it has exited; empty: it was stopped
  instant next_pulse;   // when its coordinator is due again
  bool disk_hangs = false;
  std::string worker_failure = {};  // as in worker_board::status
};

}  // namespace troupe
