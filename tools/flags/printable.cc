#include "tools/flags/printable.h"

#include <algorithm>
#include <bit>
#include <cstdint>

#include "absl/strings/str_cat.h"
#include "proto/utf8.h"

namespace troupe::tools {
namespace {

// `character` is one character in UTF-8.
uint32_t code_point_of(std::string_view character) {
  const auto first = static_cast<uint8_t>(character.front());
  uint32_t code = first & (0x7fU >> std::countl_one(first));
  for (const char c : character.substr(1)) code = code << 6U | (static_cast<uint8_t>(c) & 0x3fU);
  return code;
}

bool is_unicode_control(uint32_t code) {
  const auto is_in = [code](uint32_t first, uint32_t last) {
    return first <= code && code <= last;
  };
  return is_in(0x7f, 0x9f) || code == 0x61c || is_in(0x200e, 0x200f) || is_in(0x2028, 0x202e) ||
         is_in(0x2066, 0x2069);
}

}  // namespace

std::string printable_line(std::string_view bytes) {
  std::string text;
  while (!bytes.empty()) {
    const auto first = static_cast<uint8_t>(bytes.front());
    auto taken = bytes.substr(0, std::max(1, std::countl_one(first)));
    if (first < ' ' || !is_utf8(taken)) {
      taken = taken.substr(0, 1);
      absl::StrAppend(&text, "\\x", absl::Hex(first, absl::kZeroPad2));
    } else if (const auto code = code_point_of(taken); is_unicode_control(code)) {
      absl::StrAppend(&text, "\\u", absl::Hex(code, absl::kZeroPad4));
    } else {
      text += taken;
    }
    bytes.remove_prefix(taken.size());
  }
  return text;
}

std::string printable_lines(std::string_view bytes) {
  std::string text;
  for (size_t end = 0; (end = bytes.find('\n')) != std::string_view::npos;
       bytes.remove_prefix(end + 1))
    text += printable_line(bytes.substr(0, end)) + '\n';
  return text + printable_line(bytes);
}

}  // namespace troupe::tools
