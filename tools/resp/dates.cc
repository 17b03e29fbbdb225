#include "tools/resp/dates.h"

#include <algorithm>
#include <charconv>
#include <limits>

#include "tools/kv/reply.h"

namespace troupe::resp {
namespace {

// A stale read is answered without a leader, by what the node knows.
std::optional<int64_t> offset_in_ms(request& out) {
  const auto offset = out.offset != nullptr ? (*out.offset)() : std::chrono::seconds(0);
  if (offset || out.mode == read_mode::stale)
    return std::chrono::milliseconds(offset.value_or(std::chrono::seconds(0))).count();
  set_error("NOLEADER no leader has told the cluster time yet; nothing happened, try again", out);
  out.refused = true;
  return std::nullopt;
}

// The number at the start of `text`; -1 when there is none.
int64_t leading_number(std::string_view text) {
  int64_t n = -1;
  std::from_chars(text.data(), text.data() + text.size(), n);
  return n;
}

}  // namespace

bool to_log_time(int64_t& date, request& out) {
  const auto offset = offset_in_ms(out);
  if (offset && __builtin_add_overflow(date, *offset, &date))
    date = std::numeric_limits<int64_t>::max();
  return offset.has_value();
}

bool expect_date(int64_t unit, request& out) {
  const auto offset = offset_in_ms(out);
  out.shift = offset.value_or(0) / unit;
  return offset.has_value();
}

// Errors stay, and so do the negative numbers that stand for no key and no expiry.
std::string with_client_date(std::string_view reply, int64_t shift) {
  constexpr std::string_view pair = "*2\r\n";
  const auto shifted = [shift](int64_t n) {
    return std::to_string(std::max<int64_t>(0, n - shift));
  };
  if (reply.starts_with(':') && leading_number(reply.substr(1)) >= 0)
    return ":" + shifted(leading_number(reply.substr(1))) + "\r\n";
  if (!reply.starts_with(pair)) return std::string(reply);
  auto rest = reply.substr(pair.size());
  rest.remove_prefix(rest.find('\n') + 1);
  std::string result(pair);
  kv::append_bulk(result, shifted(leading_number(rest)));
  return result += rest.substr(rest.find('\n') + 1);
}

}  // namespace troupe::resp
