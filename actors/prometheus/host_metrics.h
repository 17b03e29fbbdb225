// The metrics of a host of groups, for Prometheus. The manual's reference lists them.
#pragma once

#include <string>

#include "../group_host.h"
#include "exposition.h"

namespace troupe {

// Each group adds six series.
enum class group_series { none, each };

// The body of a response to GET /metrics. It asks no actor, so any thread may call it.
std::string prometheus_text(const group_host& host, group_series series = group_series::each);

// The same without troupe_info, as a part of a program's own exposition.
void add_host_metrics(const group_host& host, group_series series, exposition& to);

}  // namespace troupe
