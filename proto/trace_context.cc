#include "proto/trace_context.h"

#include <optional>

namespace troupe {
namespace {

constexpr std::string_view hex_digits = "0123456789abcdef";

std::optional<uint64_t> from_hex(std::string_view text) {
  uint64_t n = 0;
  for (const char c : text) {
    const auto digit = hex_digits.find(c);
    if (digit == std::string_view::npos) return std::nullopt;
    n = n << 4 | digit;
  }
  return n;
}

}  // namespace

// VV-TRACE(32)-SPAN(16)-FLAGS(2). A later version may append fields.
trace_context trace_context::parse(std::string_view traceparent) {
  constexpr size_t length = 55;
  const auto& t = traceparent;
  if (t.size() < length || t[2] != '-' || t[35] != '-' || t[52] != '-') return {};
  const auto version = from_hex(t.substr(0, 2)), flags = from_hex(t.substr(53, 2));
  const auto high = from_hex(t.substr(3, 16)), low = from_hex(t.substr(19, 16));
  const auto parent = from_hex(t.substr(36, 16));
  if (!version || *version == 0xff || !flags || !high || !low || !parent || *parent == 0) return {};
  if (t.size() > length && (*version == 0 || t[length] != '-')) return {};
  const trace_context parsed{*high, *low, *parent, (*flags & 1) != 0};
  return parsed.exists() ? parsed : trace_context();
}

std::string trace_context::trace_id() const {
  return span_id_text(trace_high) + span_id_text(trace_low);
}

std::string span_id_text(uint64_t span) {
  std::string text;
  for (int shift = 60; shift >= 0; shift -= 4) text += hex_digits[span >> shift & 0xf];
  return text;
}

}  // namespace troupe
