// How log lines and problems name the key of an entity, so that the status pages can leave it out.
#pragma once

#include <string>

#include "absl/strings/escaping.h"

namespace troupe {

inline constexpr std::string_view key_text_start = "key '";

inline std::string key_text(const std::string& key) {
  constexpr size_t max_shown = 200;
  return std::string(key_text_start) + absl::CHexEscape(key.substr(0, max_shown)) +
         (key.size() > max_shown ? "...'" : "'");
}

inline std::string without_keys(std::string text) {
  for (auto at = text.find(key_text_start); at != text.npos; at = text.find(key_text_start, at)) {
    auto end = at + key_text_start.size();
    while (end < text.size() && text[end] != '\'') end += text[end] == '\\' ? 2 : 1;
    text.replace(at, end + 1 - at, "key (hidden)");
  }
  return text;
}

// In a log line, a colon after a key begins an error of the program, which may repeat the key.
inline std::string line_without_keys(const std::string& line) {
  const auto hidden = without_keys(line);
  return hidden.substr(0, hidden.find(": ", line.find(key_text_start)));
}

}  // namespace troupe
