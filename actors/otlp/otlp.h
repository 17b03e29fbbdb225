// A sink that sends spans to an OpenTelemetry collector, as OTLP with JSON over HTTP.
#pragma once

#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "actors/spans.h"

namespace troupe {

// `endpoint`: http://HOST[:PORT][/PATH] or https://…; without a path, /v1/traces. Otherwise
// kInvalidArgument.
//
// A thread of its own sends once a second, and at the end. A slow or absent collector never delays
// the node: spans beyond 4 MiB, and those of a failed request, are dropped, and the log says so.
absl::StatusOr<std::shared_ptr<span_sink>> otlp_sink(const std::string& endpoint,
                                                     std::string service_name = "troupe");

}  // namespace troupe
