// Distributed tracing: the spans that a node gives to a sink of the program. actors/operations/otlp
// has a sink for OpenTelemetry collectors, and tools/docs/reference/tracing.md lists the spans.
#pragma once

#include <chrono>
#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "../proto/trace_context.h"

namespace troupe {

// Its name and the keys of its attributes are literals, valid for ever.
struct finished_span {
  std::string_view name;
  node_id node;
  trace_context context;  // `span` is its own id
  uint64_t parent = 0;    // 0: it is the root
  std::chrono::system_clock::time_point start, end;
  std::vector<std::pair<std::string_view, uint64_t>> attributes;
  bool ok = false;  // false: it was refused, given up, or its outcome is unknown
};

class span_sink {
 public:
  virtual ~span_sink() = default;
  // Called by the node's actors, from several threads at once. It must not block or throw.
  virtual void record(finished_span span) = 0;
};

struct tracing_options {
  std::shared_ptr<span_sink> sink;  // null: no spans
  // The share of writes and reads without a sampled trace context that begin a trace at this node.
  double sample_ratio = 0;
};

}  // namespace troupe
