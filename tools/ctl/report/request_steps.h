// The way of a request through the actors of its nodes, as their logs tell it (proto/trace.h).
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/string_view.h"

namespace troupe::tools {

struct request_step {
  std::chrono::microseconds at{0};  // since 1970
  uint64_t request = 0;
  std::string what;  // as in "log_store.append"
  std::string text;  // all that the line says
};

// Nothing where the line names no request.
std::optional<request_step> parse_step(absl::string_view line);

// The steps that the log of one node has. Lines of different threads may be out of order.
struct node_steps {
  std::string node;
  std::vector<request_step> steps;
};

// A trace for Perfetto, in Chrome's format: a process for each node, with a row for each request. A
// step lasts until the node's next one for the same request.
std::string chrome_trace(std::vector<node_steps> nodes);

}  // namespace troupe::tools
