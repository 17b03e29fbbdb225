// The metrics that every node has, for Prometheus. tools/docs/reference/monitoring.md lists them.
#pragma once

#include <string>

#include "../raft.h"
#include "exposition.h"

namespace troupe {

// The body of a response to GET /metrics. It asks no actor, so any thread may call it.
std::string prometheus_text(const raft& node);

// The same as parts of a program's own exposition.
void add_raft_metrics(const metrics& m, const measurements& counted, instant now, exposition& to);

// troupe_info, by which the alerts and the dashboard find a node or host.
void add_node_info(node_id id, exposition& to, std::string_view machine = {},
                   std::string_view commit = {});

}  // namespace troupe
