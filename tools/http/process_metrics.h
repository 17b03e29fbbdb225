// What every Prometheus client tells of its process, under the usual names.
#pragma once

#include "actors/prometheus/exposition.h"

namespace troupe::http {

void add_process(exposition& to);

}  // namespace troupe::http
