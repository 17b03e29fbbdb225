// The metrics that do not depend on whether the process runs a node or a host.
#pragma once

#include "actors/prometheus/exposition.h"
#include "actors/status_page_options.h"

namespace troupe::monitoring {

// Those of its certificates, of the process itself, and the program's own.
void add_process_metrics(const status_page_options& options, exposition& to);

}  // namespace troupe::monitoring
