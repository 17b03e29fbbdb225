#include "tools/gateway/access/users.h"

#include <algorithm>
#include <utility>

#include "tools/resp/text.h"

namespace troupe::redis {
namespace {

// Editors on Windows put it before UTF-8.
constexpr std::string_view byte_order_mark = "\xef\xbb\xbf";
constexpr std::string_view spaces = " \t";

bool is_strange(char c) { return (c >= 0 && c < ' ' && c != '\t') || c == '\x7f'; }

absl::Status refused(const std::string& why) { return absl::InvalidArgumentError(why); }

}  // namespace

absl::StatusOr<std::shared_ptr<const users>> users::parse(std::string_view file) {
  if (file.size() > max_bytes)
    return refused("the file is longer than " + std::to_string(max_bytes) + " bytes");
  if (file.starts_with(byte_order_mark)) file.remove_prefix(byte_order_mark.size());
  auto parsed = std::make_shared<users>();
  for (size_t number = 1; !file.empty(); ++number) {
    std::string_view line = cut(file, "\n");
    if (line.ends_with('\r')) line.remove_suffix(1);
    if (const auto why = parsed->add(line); !why.empty())
      return refused("line " + std::to_string(number) + ": " + why);
  }
  // The file may be read while somebody writes it.
  if (parsed->all_.empty()) return refused("there is no user in it");
  parsed->all_.try_emplace("default", "default");
  return std::shared_ptr<const users>(std::move(parsed));
}

// Returns why the line is refused, or nothing.
std::string users::add(std::string_view line) {
  if (line.size() > max_line_bytes)
    return "it is longer than " + std::to_string(max_line_bytes) + " bytes";
  if (std::ranges::any_of(line, is_strange))
    return "it has control characters; save the file as plain text in UTF-8";
  const std::string_view first = next_word(line, spaces);
  if (first.empty() || first.starts_with('#')) return {};
  const std::string name(next_word(line, spaces));
  if (!same_word(first, "user") || name.empty()) return "it does not begin with `user` and a name";
  const auto [at, is_new] = all_.try_emplace(name, name);
  if (!is_new) return "this user has a line already";
  int number = 1;
  for (auto rule = next_word(line, spaces); !rule.empty(); rule = next_word(line, spaces), ++number)
    if (const auto why = at->second.apply(rule); !why.empty())
      return "rule " + std::to_string(number) + " of this user: " + why;
  return {};
}

const std::shared_ptr<const users>& users::everyone() {
  static const auto& only = *new std::shared_ptr<const users>(
      *parse("user default on nopass allkeys allchannels allcommands"));
  return only;
}

const user* users::find(std::string_view name) const {
  const auto at = all_.find(name);
  return at == all_.end() ? nullptr : &at->second;
}

}  // namespace troupe::redis
