// Numbers with a fraction as Redis 7.0 reads and writes them.
//
// Thread safe: there is no state.
#pragma once

#include <mpfr.h>

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace troupe::kv {

// `inf`, exponents and hexadecimal digits are fine; spaces and `nan` are not.
bool parse_number(std::string_view text, double& n);
// Only for machine version 0: the type differs between processors.
bool parse_number(std::string_view text, long double& n);

// With up to 17 decimals, as the values of INCRBYFLOAT are kept.
std::string text_of(long double n);

// The `long double` of x86-64, with its 64 bits of precision, computed in software. So it gives the
// results of Redis there, on every processor and with every libc.
class extended {
 public:
  extended();
  ~extended();
  extended(const extended&) = delete;
  extended& operator=(const extended&) = delete;

  extended& operator+=(const extended& other);
  friend bool is_finite(const extended& n);
  friend bool parse_number(std::string_view text, extended& n);
  friend std::string text_of(const extended& n);
  // Seconds as whole milliseconds, rounded up; nothing if they are negative or need more than 64
  // bits.
  friend std::optional<int64_t> in_milliseconds(const extended& seconds);

 private:
  mpfr_t value_ = {};
};

// What it is charged to read or write a number with this text (meter.h). Longer ones are no
// numbers.
constexpr uint64_t float_cost(std::string_view text) {
  return 5000 + 16 * std::min<uint64_t>(text.size(), 5120);
}

inline bool is_finite(long double n) { return std::isfinite(n); }

}  // namespace troupe::kv
