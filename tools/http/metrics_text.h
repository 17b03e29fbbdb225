// The metrics of a node for Prometheus. alerts.yml and tools/docs/monitoring.md use their names.
#pragma once

#include <chrono>
#include <map>
#include <string>

#include "actors/board/observed.h"
#include "tools/gateway/traffic.h"
#include "tools/http/leader_changes.h"

namespace troupe::http {

// When the first certificate of each file expires, by the flag that names the file.
using expiry_times = std::map<std::string, std::chrono::sys_seconds>;

struct measured_node {
  metrics facts;
  const measurements& counted;
  const leader_changes& leaders;
  tools::traffic clients;
  bool ready = false;   // as in health.h
  std::string machine;  // where the node keeps the state
  expiry_times certificates;
};

std::string metrics_text(const measured_node& node, instant now);

}  // namespace troupe::http
