#include "tools/node/gateway/access/users.h"

#include <algorithm>
#include <set>
#include <utility>

#include "storage/env/text_file.h"
#include "tools/node/resp/text.h"

namespace troupe::redis {
namespace {

constexpr std::string_view spaces = " \t";

bool is_strange(char c) { return (c >= 0 && c < ' ' && c != '\t') || c == '\x7f'; }

// A comment needs a space after its #. A mistyped hash would else hide the rules behind it.
bool is_rule(std::string_view word) {
  return word.find_first_not_of('#') != std::string_view::npos;
}

absl::Status refused(const std::string& why) { return absl::InvalidArgumentError(why); }

}  // namespace

absl::StatusOr<std::shared_ptr<const users>> users::parse(std::string_view file) {
  if (file.size() > max_bytes)
    return refused("the file is longer than " + std::to_string(max_bytes) + " bytes");
  const auto text = storage::decode_text(std::string(file));
  if (!text.ok()) return text.status();
  file = *text;
  auto parsed = std::make_shared<users>();
  for (size_t number = 1; !file.empty(); ++number) {
    if (const auto why = parsed->add(cut(file, "\n")); !why.empty())
      return refused("line " + std::to_string(number) + ": " + why);
  }
  // The file may be read while somebody writes it.
  if (parsed->all_.empty()) return refused("there is no user in it");
  parsed->all_.try_emplace("default", "default");
  return std::shared_ptr<const users>(std::move(parsed));
}

std::shared_ptr<const users> users::unchanged_in(std::string_view file) const {
  // A cut line might lack a rule that takes a right away.
  if (file.size() > max_bytes) file = file.substr(0, file.rfind('\n') + 1);
  const auto text = storage::decode_text(std::string(file)).value_or("");
  auto kept = std::make_shared<users>();
  std::set<std::string> seen;
  for (std::string_view rest = text; !rest.empty();) {
    users of_line;
    const bool is_valid = of_line.add(cut(rest, "\n")).empty();
    for (const auto& [name, now] : of_line.all_) {
      const user* before = find(name);
      if (seen.insert(name).second && is_valid && before != nullptr && before->line() == now.line())
        kept->all_.emplace(name, now);
      else
        kept->all_.erase(name);
    }
  }
  kept->all_.try_emplace("default", "default");
  return kept;
}

// Returns why the line is refused, or nothing.
std::string users::add(std::string_view line) {
  if (line.size() > max_line_bytes)
    return "it is longer than " + std::to_string(max_line_bytes) + " bytes";
  if (std::ranges::any_of(line, is_strange))
    return "it has control characters; save the file as plain text in UTF-8";
  const auto trimmed = storage::trim_spaces({line.data(), line.size()});
  if (trimmed.empty() || storage::is_comment(trimmed)) return {};
  line = {trimmed.data(), trimmed.size()};
  const std::string_view first = next_word(line, spaces);
  const std::string name(next_word(line, spaces));
  if (!same_word(first, "user") || name.empty()) return "it does not begin with `user` and a name";
  const auto [at, is_new] = all_.try_emplace(name, name);
  if (!is_new) return "this user has a line already";
  int number = 1;
  for (auto rule = next_word(line, spaces); is_rule(rule); rule = next_word(line, spaces), ++number)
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
