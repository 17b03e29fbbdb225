// The bounds of one run. Only a leader checks them, so a release may change them.
#pragma once

#include <string>
#include <string_view>

#include "absl/strings/str_cat.h"

namespace troupe::entity_detail {

struct run_limits {
  // Its input, its result, a message to or from it, and the answer of a step.
  static constexpr size_t value_bytes = 2 << 20;
  // A journal has only so much of a longer name.
  static constexpr size_t name_bytes = 1 << 10;
  // Beyond these two a run begins no further step, but still takes answers, names undo steps, and
  // runs them.
  static constexpr size_t steps = 250'000, journal_bytes = 64 << 20;
  // Only steps in parallel reach this bound, beyond which large answers are dropped.
  static constexpr size_t answer_bytes = 2 * journal_bytes;
  // One event has several answers only if those steps have joined the same child.
  static constexpr size_t answer_bytes_at_once = 24 << 20;
  // For each type of message, so that those of one type cannot keep out another.
  static constexpr size_t inbox_bytes = 16 << 20;
  static constexpr size_t waiters = 100'000;
  // The state has it, so each event of the run copies it.
  static constexpr size_t progress_bytes = 16 << 10;

  // Empty if the size is within the limit.
  static std::string check(std::string_view subject, size_t size, size_t limit = value_bytes,
                           const char* unit = "bytes") {
    if (size <= limit) return "";
    return absl::StrCat(std::string(subject), " ", size, " ", unit, ", and the limit is ", limit);
  }
};

}  // namespace troupe::entity_detail
