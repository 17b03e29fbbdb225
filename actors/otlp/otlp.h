// A sink that sends spans to an OpenTelemetry collector, as OTLP with JSON over HTTP.
#pragma once

#include <memory>
#include <string>

#include <absl/status/statusor.h>

#include "../spans.h"

namespace troupe {

// `endpoint`: http://HOST[:PORT][/PATH] or https://…; without a path, /v1/traces. `authorization`:
// the value of that header, such as "Bearer TOKEN"; empty: none. kInvalidArgument if one is
// malformed.
//
// A thread of its own sends once a second, and at the end. A slow or absent collector never delays
// the node. Spans are dropped, and the log says so, if more than 4 MiB wait, if the collector
// rejects them, or after four failed attempts.
absl::StatusOr<std::shared_ptr<span_sink>> otlp_sink(const std::string& endpoint,
                                                     std::string service_name = "troupe",
                                                     std::string authorization = "");

}  // namespace troupe
