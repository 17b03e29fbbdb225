// The rules of OTLP over HTTP that need no I/O: where a collector is, and what its response means.
#pragma once

#include <chrono>
#include <optional>
#include <string>

#include "absl/time/time.h"

namespace troupe::otlp {

struct endpoint {
  bool tls = false;
  std::string host;  // for the resolver: an IPv6 address has no brackets, and may have a zone
  int port = 0;
  std::string host_header;
  std::string path;
};

// Nothing unless `url` is http://HOST[:PORT][/PATH] or https://….
std::optional<endpoint> parse_endpoint(const std::string& url);

// What became of one request.
struct outcome {
  std::string problem;  // for the log; empty: the collector took all spans
  bool retryable = false;
  std::chrono::seconds retry_after{0};  // the collector wants no request for so long
};

inline constexpr std::chrono::seconds max_retry_after = std::chrono::hours(1);

// `retry_after` is the value of that header: empty, seconds, or a date.
outcome outcome_of(int status, const std::string& retry_after, const std::string& body,
                   absl::Time now);

}  // namespace troupe::otlp
