// Commands that only read.
#include "absl/strings/str_cat.h"
#include "tools/ctl/cluster/health_commands.h"
#include "tools/ctl/cluster/watch_command.h"
#include "tools/ctl/common/admin.h"
#include "tools/ctl/common/command.h"
#include "tools/ctl/report/report.h"
#include "tools/status/status_json.h"

namespace troupe::tools {
namespace {

exit_code on_status(session& s) {
  const auto got = status_of(s);
  if (!got) return say(refused, no_status);
  print(s.chosen.json ? status_json(*got) + "\n" : status_text(*got));
  return done;
}

exit_code on_leader(session& s) {
  const auto leader = await_leader(s);
  if (!leader) return refuse_without_leader(s);
  return print_result(s.chosen, {{"leader_id", leader.value}}, absl::StrCat(leader.value, "\n"));
}

}  // namespace

std::span<const command> status_commands() {
  static constexpr command all[] = {
      {"status", just<on_status>},   {"watch", just<watch>},      {"members", just<show_members>},
      {"health", just<show_health>}, {"leader", just<on_leader>},
  };
  return all;
}

}  // namespace troupe::tools
