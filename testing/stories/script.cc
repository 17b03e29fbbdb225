#include "testing/stories/script.h"

#include <algorithm>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"

namespace troupe::sim::story {
namespace {

constexpr absl::string_view command_mark = "> ";
constexpr absl::string_view trace_mark = "  ";
constexpr size_t context = 2;  // lines around a difference

using lines = std::vector<absl::string_view>;

lines lines_of(absl::string_view text) {
  absl::ConsumeSuffix(&text, "\n");
  return absl::StrSplit(text, '\n');
}

// common[i][j]: how many lines the rests a[i…] and b[j…] have in common, in order.
std::vector<std::vector<size_t>> common_lines(const lines& a, const lines& b) {
  std::vector common(a.size() + 1, std::vector<size_t>(b.size() + 1));
  for (size_t i = a.size(); i-- > 0;)
    for (size_t j = b.size(); j-- > 0;)
      common[i][j] =
          a[i] == b[j] ? common[i + 1][j + 1] + 1 : std::max(common[i + 1][j], common[i][j + 1]);
  return common;
}

// Every line of both, marked with ' ', '-' or '+'.
std::vector<std::string> merged(const lines& a, const lines& b) {
  const auto common = common_lines(a, b);
  std::vector<std::string> all;
  size_t i = 0, j = 0;
  while (i < a.size() || j < b.size()) {
    if (i < a.size() && j < b.size() && a[i] == b[j]) {
      all.push_back(absl::StrCat("  ", a[i++]));
      ++j;
    } else if (j == b.size() || (i < a.size() && common[i + 1][j] >= common[i][j + 1]))
      all.push_back(absl::StrCat("- ", a[i++]));
    else
      all.push_back(absl::StrCat("+ ", b[j++]));
  }
  return all;
}

}  // namespace

std::vector<scene> parse(absl::string_view text) {
  std::vector<scene> story(1);
  for (const auto line : lines_of(text)) {
    auto& now = story.back();
    if (absl::StartsWith(line, command_mark)) {
      if (!now.command.empty()) story.emplace_back();
      story.back().command = std::string(line.substr(command_mark.size()));
    } else if (absl::StartsWith(line, trace_mark)) {
      absl::StrAppend(&now.trace, line, "\n");
    } else {
      if (!now.command.empty()) story.emplace_back();
      absl::StrAppend(&story.back().prose, line, "\n");
    }
  }
  return story;
}

std::string to_text(const std::vector<scene>& story) {
  std::string text;
  for (const auto& s : story) {
    text += s.prose;
    if (!s.command.empty()) absl::StrAppend(&text, command_mark, s.command, "\n", s.trace);
  }
  return text;
}

std::string difference(absl::string_view before, absl::string_view after) {
  if (before == after) return {};
  const auto all = merged(lines_of(before), lines_of(after));
  std::string text;
  size_t shown = 0;  // all lines before this one are shown or left out
  for (size_t i = 0; i < all.size(); ++i) {
    if (all[i][0] == ' ') continue;
    const auto first = std::max(shown, i < context ? 0 : i - context);
    if (first > shown) text += "  …\n";
    shown = std::min(all.size(), i + context + 1);
    for (auto at = first; at < shown; ++at) absl::StrAppend(&text, all[at], "\n");
  }
  return text;
}

}  // namespace troupe::sim::story
