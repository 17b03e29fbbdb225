#include "tools/node/gateway/connection/monitor_line.h"

#include <chrono>

#include "absl/strings/str_format.h"
#include "tools/node/resp/text.h"

namespace troupe::redis {
namespace {

void append_quoted(std::string_view word, std::string& out) {
  constexpr std::string_view special = "\\\"\n\r\t\a\b", escaped = "\\\"nrtab";
  out += " \"";
  for (const char c : word) {
    if (const size_t at = special.find(c); at != std::string_view::npos)
      out += {'\\', escaped[at]};
    else if (c >= ' ' && c <= '~')
      out += c;
    else
      absl::StrAppendFormat(&out, "\\x%02x", static_cast<uint8_t>(c));
  }
  out += '"';
}

}  // namespace

std::string monitor_line(const client& who, words command) {
  const permission& p = *find_permission(command);
  if (p.is_in(kv::in("admin"))) return {};
  const auto now =
      std::chrono::system_clock::now().time_since_epoch() / std::chrono::microseconds(1);
  auto line =
      absl::StrFormat("+%d.%06d [%d %s]", now / 1'000'000, now % 1'000'000, who.db, who.address);
  const size_t shown = p.name == "auth" ? 1 : p.name == "hello" ? 2 : command.size();
  for (size_t i = 0; i < command.size(); ++i)
    append_quoted(i < shown ? command[i] : "(redacted)", line);
  return line += "\r\n";
}

}  // namespace troupe::redis
