#include "actors/types/enumerators.h"

#include <algorithm>
#include <string_view>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "actors/types/schema.h"

namespace troupe::codec {

// A text ends with "status::shipped]", or with "(status)5]" for a value without a name.
enumerators enumerators_in(std::initializer_list<const char*> texts) {
  const auto is_of_name = [](char c) { return absl::ascii_isalnum(c) || c == '_'; };
  enumerators found;
  int64_t value = 0;
  for (std::string_view text : texts) {
    text = text.substr(0, text.rfind(']'));
    const auto before = std::find_if_not(text.rbegin(), text.rend(), is_of_name);
    const std::string name(before.base(), text.end());
    if (!name.empty() && !absl::ascii_isdigit(name[0]) && *before != ')') found[value] = name;
    ++value;
  }
  return found;
}

// The text has "(status)5" for each value that is no enumerator, in their order.
std::optional<std::set<int64_t>> unnamed_enumerators_in(const char* text, int64_t first,
                                                        int64_t last, const enumerators& named) {
  std::set<int64_t> found;
  std::string_view rest = text;
  for (auto value = first; value <= last; ++value) {
    if (named.contains(value)) continue;
    const auto at = rest.find(absl::StrCat(")", value, value < last ? "," : ""));
    if (at == std::string_view::npos)
      found.insert(value);
    else
      rest.remove_prefix(at);
  }
  if (found.empty() && named.empty()) return std::nullopt;
  return found;
}

std::string why_renumbered(const enumerators& written, const enumerators& wanted) {
  std::map<std::string_view, int64_t> values;
  for (const auto& [value, name] : wanted) values[name] = value;
  for (const auto& [value, name] : written)
    if (const auto now = values.find(name); now != values.end() && now->second != value)
      return absl::StrCat(printable_name(name), " is written as ", value, ", and read as ",
                          now->second);
  return "";
}

std::string why_missing(const enumerators& written, const enumerators& wanted) {
  for (const auto& [value, name] : written)
    if (!wanted.empty() && !wanted.contains(value)) return printable_name(name) + " is missing";
  return "";
}

std::string why_unknown(int64_t value, const enumerators& written, const enumerators& wanted) {
  if (wanted.empty() || wanted.contains(value) || !written.contains(value)) return "";
  return printable_name(written.at(value)) + " is used, and the reader does not have it";
}

}  // namespace troupe::codec
