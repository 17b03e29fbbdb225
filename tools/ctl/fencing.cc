#include "tools/ctl/fencing.h"

#include <algorithm>

#include "absl/strings/str_cat.h"

namespace troupe::tools {
namespace {

// The years 2025 and 2223.
constexpr log_index earliest_begin(1'735'689'600'000'000);
constexpr log_index latest_begin(8'000'000'000'000'000);

}  // namespace

absl::StatusOr<log_index> index_for_new_cluster(log_index last, log_index after, absl::Time now) {
  if (after > latest_begin)
    return absl::InvalidArgumentError(
        absl::StrCat("--after_index: must be at most ", latest_begin.value));
  const log_index by_clock(std::max<int64_t>(0, absl::ToUnixMicros(now)));
  if (by_clock > std::max(last, earliest_begin) && by_clock <= latest_begin)
    return std::max(by_clock, after.next());
  if (after) return std::max(last, after).next();
  return absl::FailedPreconditionError(absl::StrCat(
      "the clock shows ", absl::FormatTime(absl::RFC3339_sec, now, absl::UTCTimeZone()),
      ", which is wrong or before this data's cluster began, so fencing tokens could go backwards. "
      "Set the clock, or give --after_index a number above every token so far (the data ends at ",
      last.value, ")"));
}

}  // namespace troupe::tools
