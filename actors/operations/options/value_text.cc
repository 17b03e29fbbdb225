#include "actors/operations/options/value_text.h"

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <map>
#include <optional>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"

namespace troupe::options {
namespace {

struct quantity {
  std::string number;
  std::string unit;  // in lower case
};

// Removes a number and its unit from the front of `text`, with the spaces around them.
quantity take_quantity(absl::string_view& text) {
  const auto take = [&](auto belongs) {
    const std::string taken(text.begin(), std::ranges::find_if_not(text, belongs));
    text = absl::StripLeadingAsciiWhitespace(text.substr(taken.size()));
    absl::ConsumePrefix(&text, "\u00a0");  // web pages put a no-break space before a unit
    return absl::AsciiStrToLower(taken);
  };
  take(absl::ascii_isspace);
  return {take([](char c) { return absl::ascii_isdigit(c) || c == '.'; }),
          take(absl::ascii_isalpha)};
}

// As in redis.conf, "m" is a million and "mb" is 2^20. Kubernetes' "M" and "Mi" agree with that.
std::optional<double> bytes_in(const std::string& unit) {
  if (unit.empty() || unit == "b" || unit == "bytes") return 1;
  const auto prefix = std::string_view("kmgt").find(unit.front());
  if (prefix == std::string_view::npos) return std::nullopt;
  const auto rest = unit.substr(1);
  if (rest.empty()) return std::pow(1000, prefix + 1);
  if (rest == "b" || rest == "i" || rest == "ib") return std::pow(1024, prefix + 1);
  return std::nullopt;
}

std::string short_time_unit(const std::string& unit) {
  static const std::map<std::string, std::string> symbols = {
      {"msec", "ms"}, {"millisecond", "ms"}, {"sec", "s"}, {"second", "s"},
      {"min", "m"},   {"minute", "m"},       {"hr", "h"},  {"hour", "h"}};
  const auto found = symbols.find(unit.ends_with('s') ? unit.substr(0, unit.size() - 1) : unit);
  return found == symbols.end() ? unit : found->second;
}

}  // namespace

std::optional<uint64_t> parse_count(absl::string_view text) {
  uint64_t count = 0;
  const bool is_hex = absl::StartsWithIgnoreCase(absl::StripLeadingAsciiWhitespace(text), "0x");
  if (is_hex ? absl::SimpleHexAtoi(text, &count) : absl::SimpleAtoi(text, &count)) return count;
  return std::nullopt;
}

std::optional<byte_count> parse_size(absl::string_view text) {
  if (const auto bytes = parse_count(text)) return byte_count(*bytes);
  const auto [digits, unit] = take_quantity(text);
  const auto factor = bytes_in(unit);
  double number = 0;
  if (!factor || !absl::SimpleAtod(digits, &number) || !(text.empty() || text == "/s"))
    return std::nullopt;
  // "1.000" may mean a thousand.
  if (*factor == 1 && digits.find('.') != std::string::npos) return std::nullopt;
  const double bytes = std::round(number * *factor);
  // Nothing is rounded to 0, which switches limits off.
  if (bytes >= 0x1p64 || (bytes == 0 && number > 0)) return std::nullopt;
  return byte_count(static_cast<uint64_t>(bytes));
}

std::string text_of_size(byte_count size) {
  const auto bytes = size.value, mebibyte = MiB(1).value;
  return bytes > 0 && bytes % mebibyte == 0 ? absl::StrCat(bytes / mebibyte, "MiB")
                                            : absl::StrCat(bytes);
}

std::string normalize_switch(absl::string_view text) {
  auto word = absl::AsciiStrToLower(absl::StripAsciiWhitespace(text));
  if (word == "on" || word == "enabled") return "true";
  if (word == "off" || word == "disabled") return "false";
  return word;
}

std::string normalize_duration(absl::string_view text) {
  std::string normal;
  for (auto rest = text; !rest.empty();) {
    const auto [number, unit] = take_quantity(rest);
    if (number.empty() || unit.empty()) return std::string(text);
    absl::StrAppend(&normal, number, short_time_unit(unit));
  }
  return normal;
}

}  // namespace troupe::options
