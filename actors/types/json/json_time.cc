#include <algorithm>
#include <array>
#include <chrono>
#include <cmath>
#include <cstring>
#include <numeric>
#include <vector>

#include <nlohmann/json.hpp>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "absl/time/time.h"
#include "actors/types/json/json_form.h"
#include "actors/types/stored_form.h"

namespace troupe::codec {
namespace {

constexpr int64_t nanoseconds_per_second = 1'000'000'000;

struct unit_of_timestamps {
  std::string_view name;
  int64_t per_second;
};
constexpr std::array<unit_of_timestamps, 4> units_of_timestamps{
    {{"seconds", 1},
     {"milliseconds", 1000},
     {"microseconds", 1'000'000},
     {"nanoseconds", nanoseconds_per_second}}};

std::optional<wide_integer> nanoseconds_of_date(const std::string& text) {
  // Abseil also takes "infinite-future", and years of any length.
  if (text.find_first_not_of("0123456789") != 4) return std::nullopt;
  absl::Time time;
  if (!absl::ParseTime(absl::RFC3339_full, absl::AsciiStrToUpper(text), &time, nullptr))
    return std::nullopt;
  const auto parts = absl::ToTimespec(time);
  return wide_integer{parts.tv_sec} * nanoseconds_per_second + parts.tv_nsec;
}

struct duration_designator {
  char letter;
  int seconds;  // 0: it has no fixed length, so its number must be 0
};

// Of "1H30M". Each number may have a sign, as Java writes them.
std::optional<wide_integer> nanoseconds_of_parts(std::string_view text,
                                                 std::initializer_list<duration_designator> order) {
  wide_integer sum = 0;
  for (const auto [letter, seconds] : order) {
    const auto end = text.find_first_not_of("-0123456789.,");
    if (end == std::string_view::npos || text[end] != letter) continue;
    const auto billionths = whole_number(text.substr(0, end), 9);
    if (!billionths || (seconds == 0 && *billionths != 0)) return std::nullopt;
    sum += *billionths * seconds;
    text.remove_prefix(end + 1);
  }
  return text.empty() ? std::optional(sum) : std::nullopt;
}

std::optional<wide_integer> nanoseconds_of_duration(std::string_view text) {
  const bool is_negative = text.starts_with('-');
  if (is_negative) text.remove_prefix(1);
  if (!text.starts_with('P') || text == "P" || text.ends_with('T')) return std::nullopt;
  const auto t = std::min(text.find('T'), text.size());
  const auto days = nanoseconds_of_parts(text.substr(1, t - 1),
                                         {{'Y', 0}, {'M', 0}, {'W', 7 * 86'400}, {'D', 86'400}});
  const auto rest = nanoseconds_of_parts(text.substr(std::min(t + 1, text.size())),
                                         {{'H', 3600}, {'M', 60}, {'S', 1}});
  if (!days || !rest) return std::nullopt;
  return is_negative ? -(*days + *rest) : *days + *rest;
}

wide_integer rounded_down(wide_integer n, wide_integer step) {
  return n - (n % step + step) % step;
}

std::optional<std::string> text_of_date(wide_integer nanoseconds) {
  constexpr int64_t year_0 = -62'167'219'200, year_10000 = 253'402'300'800;
  const auto whole = rounded_down(nanoseconds, nanoseconds_per_second);
  const auto seconds = whole / nanoseconds_per_second;
  if (seconds < year_0 || seconds >= year_10000) return std::nullopt;
  const auto time = absl::FromUnixSeconds(static_cast<int64_t>(seconds)) +
                    absl::Nanoseconds(static_cast<int64_t>(nanoseconds - whole));
  return absl::FormatTime("%E4Y-%m-%dT%H:%M:%E*SZ", time, absl::UTCTimeZone());
}

// Only in seconds, since some languages take a day for one of the calendar.
std::optional<std::string> text_of_duration(wide_integer nanoseconds) {
  const auto length = nanoseconds < 0 ? -nanoseconds : nanoseconds;
  if (length / nanoseconds_per_second > UINT64_MAX) return std::nullopt;
  auto fraction = absl::StrFormat(".%09d", static_cast<int64_t>(length % nanoseconds_per_second));
  fraction.erase(fraction.find_last_not_of(".0") + 1);
  return absl::StrCat(nanoseconds < 0 ? "-PT" : "PT",
                      static_cast<uint64_t>(length / nanoseconds_per_second), fraction, "S");
}

}  // namespace

std::string text_of_calendar_date(const schema::type& t, int32_t stored) {
  std::chrono::year_month_day date{};
  stored_form<decltype(date)>::load(date, stored);
  const int year = int{date.year()};
  auto text = absl::StrFormat("%0*d-%02u", year < 0 ? 5 : 4, year, unsigned{date.month()});
  if (t.detail == date_detail) absl::StrAppendFormat(&text, "-%02u", unsigned{date.day()});
  return text;
}

std::optional<int32_t> calendar_date_in(const schema::type& t, const std::string& text,
                                        bool must_exist) {
  const bool is_negative = text.starts_with('-');
  const std::vector<absl::string_view> parts =
      absl::StrSplit(absl::string_view(text).substr(is_negative ? 1 : 0), absl::MaxSplits('-', 2));
  std::array<uint32_t, 3> n{};
  for (size_t i = 0; i < parts.size(); ++i)
    if (!absl::SimpleAtoi(parts[i], &n.at(i)) || n.at(i) > 0x8000) return std::nullopt;
  const auto date = std::chrono::year(static_cast<int>(n[0]) * (is_negative ? -1 : 1)) /
                    std::chrono::month(n[1]) / std::chrono::day(n[2]);
  const auto stored = stored_form<std::chrono::year_month_day>::save(date);
  const bool exists = t.detail == date_detail ? date.ok() : (date.year() / date.month()).ok();
  if (text != text_of_calendar_date(t, stored) || (must_exist && !exists)) return std::nullopt;
  return stored;
}

// The detail is such as "time point in 1/1000 s".
time_unit::time_unit(const schema& all, const schema::type& time)
    : is_of_date_(time.detail.starts_with("time point")),
      is_real_(type_of_part(all, time, 0).what == schema::kind::real) {
  const std::vector<absl::string_view> words = absl::StrSplit(time.detail, absl::ByAnyChar(" /"));
  const auto from_end = [&](size_t place) {
    int64_t n = 0;
    return words.size() >= place && absl::SimpleAtoi(words[words.size() - place], &n) && n > 0 ? n
                                                                                               : 1;
  };
  numerator_ = from_end(3);
  denominator_ = from_end(2);
}

std::string time_unit::name() const {
  auto text = absl::StrCat("units of ", numerator_,
                           denominator_ == 1 ? "" : absl::StrCat("/", denominator_), " s");
  for (const auto& unit : units_of_timestamps)
    if (numerator_ == 1 && denominator_ == unit.per_second) text = unit.name;
  return is_of_date_ ? text + " since 1970" : text;
}

nlohmann::json time_unit::count_of(const std::string& text) const {
  // Only a count of days needs no time zone.
  const bool is_day = numerator_ == 86'400 && text.size() == std::strlen("2030-01-31");
  auto nanoseconds = is_of_date_ ? nanoseconds_of_date(is_day ? text + "T00:00:00Z" : text)
                                 : nanoseconds_of_duration(text);
  if (!nanoseconds) return nullptr;
  // The clocks of most languages are finer than a field needs, and callers send what those say.
  if (is_of_date_ && !is_real_ && denominator_ == 1)
    nanoseconds = rounded_down(*nanoseconds, nanoseconds_per_second);
  const auto common = std::gcd(denominator_, nanoseconds_per_second);
  const auto factor = denominator_ / common;
  const auto divisor = wide_integer{numerator_} * (nanoseconds_per_second / common);
  const auto real = static_cast<double>(static_cast<long double>(*nanoseconds) * factor /
                                        static_cast<long double>(divisor));
  // An integer field refuses a real count as beyond its range.
  if (is_real_ || real > static_cast<double>(UINT64_MAX) || real < static_cast<double>(INT64_MIN))
    return real;
  wide_integer scaled = 0;
  if (__builtin_mul_overflow(*nanoseconds, wide_integer{factor}, &scaled)) return real;
  if (is_of_date_ && denominator_ > 1) scaled = rounded_down(scaled, divisor);
  return scaled % divisor == 0 ? json_of_whole_number(scaled / divisor) : nullptr;
}

std::optional<std::string> time_unit::text_of(wide_integer count) const {
  if (is_real_ || nanoseconds_per_second % denominator_ != 0 || numerator_ > INT32_MAX)
    return std::nullopt;
  const auto nanoseconds = count * numerator_ * (nanoseconds_per_second / denominator_);
  return is_of_date_ ? text_of_date(nanoseconds) : text_of_duration(nanoseconds);
}

// The years are fixed, so that all hosts judge a request alike, on any day.
std::optional<std::string_view> time_unit::likelier_unit(double count) const {
  constexpr double year = 365.2425 * 86'400;
  const auto is_between = [](double seconds, int first, int last) {
    return seconds >= (first - 1970) * year && seconds < (last - 1970) * year;
  };
  const auto own = count * static_cast<double>(numerator_) / static_cast<double>(denominator_);
  // The largest count stands for "never".
  if (!is_of_date_ || is_between(own, 1971, 3000) || count == INT32_MAX) return std::nullopt;
  for (const auto& unit : units_of_timestamps)
    if (is_between(count / static_cast<double>(unit.per_second), 2000, 2100)) return unit.name;
  return std::nullopt;
}

}  // namespace troupe::codec
