// Writes bytes as a JSON string. The ETags of answers are hashes of this form.
#include <simdjson.h>

#include <algorithm>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "actors/types/json/json.h"

namespace troupe::codec {
namespace {

bool needs_escape(unsigned char c) { return c < 0x20 || c == '"' || c == '\\'; }

// Without an early exit, the compiler checks many bytes at a time.
bool has_any(std::string_view bytes, auto is_wanted) {
  unsigned char found = 0;
  for (const char c : bytes) found |= is_wanted(static_cast<unsigned char>(c)) ? 1 : 0;
  return found != 0;
}

void append_escaped(std::string& out, std::string_view text) {
  constexpr std::string_view special = "\"\\\b\f\n\r\t", letters = R"("\bfnrt)";
  for (;;) {
    const auto plain = std::ranges::find_if(text, needs_escape) - text.begin();
    out += text.substr(0, plain);
    if (plain == std::ssize(text)) return;
    if (const auto at = special.find(text[plain]); at != std::string_view::npos)
      out += {'\\', letters[at]};
    else
      absl::StrAppendFormat(&out, R"(\u%04x)", text[plain]);
    text.remove_prefix(plain + 1);
  }
}

}  // namespace

void append_json_of_text(std::string& out, std::string_view bytes) {
  const bool is_plain =
      !has_any(bytes, [](unsigned char c) { return c >= 0x80 || needs_escape(c); });
  if (!is_plain && !simdjson::validate_utf8(bytes))
    return absl::StrAppend(&out, R"({"base64":")", absl::Base64Escape({bytes.data(), bytes.size()}),
                           R"("})");
  out += '"';
  if (is_plain || !has_any(bytes, needs_escape))
    out += bytes;
  else
    append_escaped(out, bytes);
  out += '"';
}

std::string json_of_text(std::string_view bytes) {
  std::string text;
  append_json_of_text(text, bytes);
  return text;
}

}  // namespace troupe::codec
