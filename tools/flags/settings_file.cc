#include "tools/flags/settings_file.h"

#include <map>
#include <optional>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "proto/utf8.h"
#include "storage/env/text_file.h"

namespace troupe::tools {
namespace {

absl::Status wrong(const std::string& why) { return absl::InvalidArgumentError(why); }

// Takes quotes and a comment off.
absl::StatusOr<std::string> value_of(absl::string_view text) {
  if (absl::StartsWith(text, "\"") || absl::StartsWith(text, "'")) {
    const auto end = text.find(text.front(), 1);
    if (end == absl::string_view::npos) return wrong("a quote has no end");
    const auto rest = storage::trim_spaces(text.substr(end + 1));
    if (!rest.empty() && !storage::is_comment(rest))
      return wrong("something follows the quoted value");
    return std::string(text.substr(1, end - 1));
  }
  for (auto at = text.find('#'); at != absl::string_view::npos; at = text.find('#', at + 1))
    if (at == 0 || absl::ascii_isspace(text[at - 1]))
      return std::string(storage::trim_spaces(text.substr(0, at)));
  return std::string(text);
}

// Nothing for a line without a setting.
absl::StatusOr<std::optional<file_setting>> parse_line(absl::string_view line) {
  line = storage::trim_spaces(line);
  if (line.empty() || storage::is_comment(line)) return std::nullopt;
  if (!is_utf8(std::string(line))) return wrong("is not UTF-8: save the file as that");
  const auto equals = line.find('=');
  if (equals == 0 || equals == absl::string_view::npos) return wrong("is not 'name = value'");
  auto value = value_of(storage::trim_spaces(line.substr(equals + 1)));
  if (!value.ok()) return value.status();
  return file_setting{0, absl::AsciiStrToLower(storage::trim_spaces(line.substr(0, equals))),
                      *std::move(value)};
}

}  // namespace

absl::StatusOr<std::vector<file_setting>> parse_settings(const std::string& bytes) {
  if (bytes.size() > max_settings_bytes)
    return wrong(absl::StrCat("has more than ", max_settings_bytes >> 20, " MiB"));
  const auto text = storage::decode_text(bytes);
  if (!text.ok()) return text.status();
  std::vector<file_setting> all;
  std::map<std::string, size_t> lines_of;
  size_t number = 0;
  for (const absl::string_view line : absl::StrSplit(*text, '\n')) {
    ++number;
    auto found = parse_line(line);
    if (!found.ok()) return wrong(absl::StrCat("line ", number, ": ", found.status().message()));
    if (!*found) continue;
    const auto [first, is_new] = lines_of.emplace((*found)->name, number);
    if (!is_new)
      return wrong(absl::StrCat("line ", number, ": ", first->first, " is in line ", first->second,
                                " already"));
    (*found)->line = number;
    all.push_back(**std::move(found));
  }
  return all;
}

absl::StatusOr<std::vector<file_setting>> read_settings(const std::string& path) {
  const auto failed = [&](absl::string_view why) { return wrong(absl::StrCat(path, ": ", why)); };
  const auto bytes = storage::read_bounded_file(path, max_settings_bytes);
  if (!bytes.ok()) return failed(bytes.status().message());
  auto settings = parse_settings(*bytes);
  if (!settings.ok()) return failed(settings.status().message());
  return settings;
}

}  // namespace troupe::tools
