// The metrics that the Redis node has beside those of every node.
#pragma once

#include "actors/prometheus/exposition.h"
#include "tools/node/gateway/traffic.h"

namespace troupe::tools {

void add_redis_metrics(const traffic& clients, exposition& to);

}  // namespace troupe::tools
