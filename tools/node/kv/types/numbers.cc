#include "tools/node/kv/types/numbers.h"

#include <cctype>
#include <cerrno>
#include <charconv>
#include <cmath>
#include <cstdio>
#include <cstdlib>
#include <utility>

namespace troupe::kv {
namespace {

// The longest text of a number that Redis takes.
constexpr size_t longest = size_t{5} * 1024;

template <class Number, class Convert>
bool parse(std::string_view text, Number& n, Convert convert) {
  if (text.empty() || text.size() >= longest || std::isspace(static_cast<uint8_t>(text[0])) != 0)
    return false;
  const std::string terminated(text);
  char* end = nullptr;
  errno = 0;
  n = convert(terminated.c_str(), &end);
  const bool too_large_or_small = errno == ERANGE && (std::isinf(n) || n == 0);
  return end == terminated.c_str() + text.size() && !too_large_or_small && !std::isnan(n);
}

// Of `extended`, as MPFR counts them.
constexpr mpfr_exp_t max_exponent = 16384, min_exponent = -16445;

std::string trimmed(std::string text) {
  text.erase(text.find_last_not_of('0') + 1);
  if (text.ends_with('.')) text.pop_back();
  return text == "-0" ? "0" : text;
}

}  // namespace

// Most scores are integers, which are exact below 2^53 and need none of strtod()'s work.
bool parse_number(std::string_view text, double& n) {
  uint64_t whole = 0;
  const auto [end, error] = std::from_chars(text.begin(), text.end(), whole);
  if (error != std::errc() || end != text.end() || text.size() > 15)
    return parse(text, n, ::strtod);
  n = static_cast<double>(whole);
  return true;
}
bool parse_number(std::string_view text, long double& n) { return parse(text, n, ::strtold); }

std::string text_of(long double n) {
  char digits[longest];
  return trimmed({digits, static_cast<size_t>(std::snprintf(digits, sizeof digits, "%.17Lf", n))});
}

extended::extended() {
  mpfr_init2(value_, 64);
  mpfr_set_zero(value_, 1);
}

extended::~extended() { mpfr_clear(value_); }

extended& extended::operator+=(const extended& other) {
  mpfr_add(value_, value_, other.value_, MPFR_RNDN);
  return *this;
}

bool is_finite(const extended& n) {
  return mpfr_zero_p(n.value_) ||
         (mpfr_regular_p(n.value_) && mpfr_get_exp(n.value_) <= max_exponent);
}

// strtod() judges the syntax, since MPFR takes more than C does.
bool parse_number(std::string_view text, extended& n) {
  bool is_infinity = false;
  const auto check = [&](const char* terminated, char** end) {
    const double near = ::strtod(terminated, end);
    is_infinity = std::exchange(errno, 0) == 0 && std::isinf(near);
    return near;
  };
  if (double near = 0; !parse(text, near, check)) return false;
  const int rounded = mpfr_strtofr(n.value_, std::string(text).c_str(), nullptr, 0, MPFR_RNDN);
  if (mpfr_zero_p(n.value_)) return rounded == 0;
  return is_infinity || (is_finite(n) && mpfr_get_exp(n.value_) >= min_exponent);
}

std::string text_of(const extended& n) {
  char digits[longest];
  return trimmed(
      {digits, static_cast<size_t>(mpfr_snprintf(digits, sizeof digits, "%.17Rf", n.value_))});
}

std::optional<int64_t> in_milliseconds(const extended& seconds) {
  extended ms;
  mpfr_mul_ui(ms.value_, seconds.value_, 1000, MPFR_RNDN);
  mpfr_ceil(ms.value_, ms.value_);
  if (mpfr_sgn(ms.value_) < 0 || !mpfr_fits_slong_p(ms.value_, MPFR_RNDN)) return std::nullopt;
  return mpfr_get_si(ms.value_, MPFR_RNDN);
}

}  // namespace troupe::kv
