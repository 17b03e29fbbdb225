// The delay of a timer, from a duration of any unit and size.
#pragma once

#include <algorithm>
#include <chrono>
#include <cmath>
#include <cstdint>
#include <type_traits>

#include "../../../proto/ids.h"

namespace troupe {

// A delay is at least a millisecond, so that a timer that sets itself again cannot loop.
struct timer_delay {
  static constexpr uint64_t longest_ms = uint64_t{1} << 62;
  using exact_ms = std::chrono::duration<long double, std::milli>;

  template <class Rep, class Period>
  static timer_delay of(std::chrono::duration<Rep, Period> delay) {
    if constexpr (std::is_convertible_v<decltype(delay), duration>) {
      constexpr uint64_t unit = std::ratio_divide<Period, duration::period>::num;
      const duration wrapped(static_cast<int64_t>(static_cast<uint64_t>(delay.count()) * unit));
      return {saturate(delay), saturate(wrapped)};
    }
    return {saturate(delay), saturate(delay)};
  }

  // A delay that is not a number never ends.
  static uint64_t saturate(exact_ms delay) {
    const auto whole = std::ceil(delay.count());
    return whole < longest_ms ? static_cast<uint64_t>(std::max(whole, 1.0L)) : longest_ms;
  }

  uint64_t ms = 1;
  // Before cluster_version::agenda_rules, a delay wrapped around at 2^63 ns. Old entries must
  // replay in the same way.
  uint64_t wrapped_ms = 1;
};

}  // namespace troupe
