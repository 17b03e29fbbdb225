// The place of a request in a distributed trace, as W3C Trace Context defines it.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "ids.h"

namespace troupe {

struct trace_context {
  uint64_t trace_high = 0, trace_low = 0;  // both 0: there is no trace
  uint64_t span = 0;                       // the parent of the next span; 0: that one is the root
  bool sampled = false;                    // spans are recorded

  // Of the header `traceparent`. Like the standard, it takes an invalid one for none.
  static trace_context parse(std::string_view traceparent);
  std::string trace_id() const;  // 32 hexadecimal digits

  bool exists() const { return trace_high != 0 || trace_low != 0; }
  bool operator==(const trace_context&) const = default;
};

// 16 hexadecimal digits.
std::string span_id_text(uint64_t span);

// A sampled write in the batch that ends at `batch`.
struct traced_write {
  log_id batch;
  trace_context context;

  bool operator==(const traced_write&) const = default;
};

}  // namespace troupe
