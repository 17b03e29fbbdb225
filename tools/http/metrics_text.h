// The metrics of a node for Prometheus. alerts.yml and tools/docs/monitoring.md use their names.
#pragma once

#include <string>

#include "tools/http/pages.h"

namespace troupe::http {

// `ready`: as in health.h.
std::string metrics_text(const shown_node& node, const metrics& facts, bool ready, instant now);

}  // namespace troupe::http
