// `check` for all groups of the hosts.
#include <map>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "tools/ctl/cluster/machine_commands.h"
#include "tools/ctl/groups/host_commands.h"

namespace troupe::tools {
namespace {

// Prints the members' digests to stderr unless they are equal.
check_result::level check_group(session& s, const all_groups& found, const std::string& name) {
  auto of_group = session_at(s, found, name);
  if (!of_group.ok()) {
    say_why(of_group.status());
    return check_result::level::incomplete;
  }
  const auto compared = compare_states(*of_group);
  const auto* result = std::get_if<check_result>(&compared);
  if (result == nullptr) return check_result::level::incomplete;
  if (result->is != check_result::level::equal) print_note(result->shown.text);
  return result->is;
}

std::string line_of_groups(const char* label, const std::vector<std::string>& names) {
  if (names.empty()) return "";
  return absl::StrCat(label, ": ", absl::CHexEscape(absl::StrJoin(names, ", ")), "\n");
}

}  // namespace

command_result check_all_groups(session& s) {
  TROUPE_TRY_LET(const auto found, survey_hosts(s));
  std::map<check_result::level, std::vector<std::string>> by_result;
  size_t number = 0;
  for (const auto& [name, group] : found.groups) {
    show_step(++number, found.groups.size(), name, "checking");
    by_result[check_group(s, found, name)].push_back(name);
  }
  const auto equal = by_result[check_result::level::equal].size();
  const auto &different = by_result[check_result::level::different],
             &incomplete = by_result[check_result::level::incomplete];
  print_result(
      s.chosen,
      {{"groups", number}, {"equal", equal}, {"different", different}, {"incomplete", incomplete}},
      absl::StrCat(equal, " of ", number, " groups have equal states\n",
                   line_of_groups("different", different),
                   line_of_groups("incomplete", incomplete)));
  if (!different.empty()) return refused;
  return incomplete.empty() ? done : degraded;
}

}  // namespace troupe::tools
