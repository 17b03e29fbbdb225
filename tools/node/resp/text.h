// Words as clients and files spell them: only ASCII letters have a case.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

namespace troupe {

constexpr char lower(char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; }

inline std::string lower(std::string_view text) {
  std::string result(text);
  std::ranges::transform(result, result.begin(), [](char c) { return lower(c); });
  return result;
}

// Whether the words are equal, ignoring the case.
inline bool same_word(std::string_view a, std::string_view b) {
  return std::ranges::equal(a, b, [](char x, char y) { return lower(x) == lower(y); });
}

// Cuts the text at the first of `ends`, which belongs to neither part, and returns what was before.
inline std::string_view cut(std::string_view& text, std::string_view ends) {
  const size_t at = text.find_first_of(ends);
  const std::string_view first = text.substr(0, at);
  text.remove_prefix(at == std::string_view::npos ? text.size() : at + 1);
  return first;
}

// The same behind any `spaces`. The word is empty at the end of the text.
inline std::string_view next_word(std::string_view& text, std::string_view spaces) {
  text.remove_prefix(std::min(text.find_first_not_of(spaces), text.size()));
  return cut(text, spaces);
}

}  // namespace troupe
