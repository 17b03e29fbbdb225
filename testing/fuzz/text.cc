// What people write in flags and files.
#include <string>

#include "actors/core/quorum_text.h"
#include "testing/fuzz/fuzz.h"
#include "tools/node/gateway/access/users.h"

namespace troupe::fuzz {
namespace {

void read_quorum(std::string_view text) {
  const auto first = core::parse_quorum(text);
  if (!first.ok()) return;
  const auto again = core::parse_quorum(core::print(*first));
  must(again.ok() && *again == *first, "a quorum that was printed is the same quorum");
}

std::string lines_of(const redis::users& all) {
  std::string lines;
  for (const auto& [name, user] : all.all()) lines += user.line() + "\n";
  return lines;
}

void read_users(std::string_view file) {
  const auto first = redis::users::parse(file);
  if (!first.ok()) {
    must(first.status().message().find('\n') == std::string::npos, "an error is one line");
    return;
  }
  const auto lines = lines_of(**first);
  const auto again = redis::users::parse(lines);
  must(again.ok() && lines_of(**again) == lines, "users that were listed are the same users");
}

const decoder texts[] = {{"quorum", read_quorum}, {"users", read_users}};

}  // namespace
}  // namespace troupe::fuzz
