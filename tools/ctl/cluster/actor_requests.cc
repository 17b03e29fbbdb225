#include "tools/ctl/cluster/actor_requests.h"

#include <string>

#include "absl/strings/str_cat.h"

namespace troupe::tools {

absl::StatusOr<program_types> types_of_actor(session& s) {
  const auto leader = ask_until(
      s, [&] { return status_of_leader(s); }, [](const auto& found) { return found.has_value(); });
  if (!leader) return absl::UnavailableError(no_status);
  auto types = program_types::parse(leader->machine.description);
  if (!types) return absl::FailedPreconditionError("the cluster runs no replicated actor");
  return *std::move(types);
}

command_result write_to_actor(session& s, const own_entry& request, const char* listing,
                              const char* if_unknown,
                              const std::function<command_result(uint64_t)>& on_count) {
  const auto answer = ask_for_outcome(s, propose{{}, only(request)});
  if (!answer || answer->code == raft_errc::outcome_unknown)
    return say(unknown,
               absl::StrCat("no answer; the command may or may not take effect. Check with `",
                            listing, "`"));
  if (answer->results.empty())
    return say(refused, absl::StrCat("nothing happened: ", std::string(to_string(answer->code))));
  const auto result = *answer->results.begin();
  const auto count = value_in_result<uint64_t>(result);
  if (count.value_or(0) == 0) discount_last_step();
  if (count) return on_count(*count);
  return say(refused, result.empty() ? if_unknown : to_text(error_in(result)));
}

}  // namespace troupe::tools
