#include "actors/operations/options/misspelling.h"

#include <unistd.h>

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"

namespace troupe::options {
namespace {

// How many letters must be inserted, removed, changed or swapped with the next one (the
// Damerau-Levenshtein distance). Words are short and `limit` is small, so plain recursion will do.
size_t edit_distance(std::string_view a, std::string_view b, size_t limit) {
  while (!a.empty() && !b.empty() && a.front() == b.front()) {
    a.remove_prefix(1);
    b.remove_prefix(1);
  }
  if (a.empty() || b.empty()) return std::max(a.size(), b.size());
  if (limit == 0) return 1;
  const auto rest = [&](size_t of_a, size_t of_b) {
    return edit_distance(a.substr(of_a), b.substr(of_b), limit - 1);
  };
  auto least = std::min({rest(1, 0), rest(0, 1), rest(1, 1)});
  if (a.size() > 1 && b.size() > 1 && a[0] == b[1] && a[1] == b[0])
    least = std::min(least, rest(2, 2));
  return least + 1;
}

}  // namespace

std::string did_you_mean(std::string_view word, std::span<const std::string> known) {
  constexpr size_t max_edits = 2;
  for (size_t edits = 0; edits <= max_edits; ++edits)
    for (const auto& name : known)
      if (name.size() > max_edits && edit_distance(word, name, edits) <= edits)
        return absl::StrCat(", did you mean '", name, "'?");
  return "";
}

std::vector<misspelled_variable> misspelled_variables(std::string_view prefix,
                                                      std::span<const std::string> known) {
  std::vector<misspelled_variable> found;
  for (char* const* entry = environ; *entry != nullptr; ++entry) {
    const std::string_view assignment(*entry);
    const std::string name(assignment.substr(0, assignment.find('=')));
    const auto in_capitals = absl::AsciiStrToUpper(name);
    if (!in_capitals.starts_with(prefix) || std::ranges::count(known, name) != 0) continue;
    // A name may also lack its last words, as TROUPE_SECRET does.
    const auto longer = std::ranges::find_if(
        known, [&](const auto& whole) { return whole.starts_with(in_capitals + "_"); });
    if (auto hint = did_you_mean(longer != known.end() ? *longer : in_capitals, known);
        !hint.empty())
      found.push_back({name, std::move(hint)});
  }
  return found;
}

}  // namespace troupe::options
