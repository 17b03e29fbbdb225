// How ctl sends the library's own commands and queries to a replicated actor or a shard.
#pragma once

#include <cstdint>
#include <functional>
#include <utility>

#include "actors/programs/description/own_request.h"
#include "actors/programs/description/program_types.h"
#include "tools/ctl/common/admin.h"
#include "tools/ctl/common/command.h"

namespace troupe::tools {

// Each command begins with this, since any other machine would take the library's entries for
// commands of its own.
absl::StatusOr<program_types> types_of_actor(session& s);

template <class Result>
absl::StatusOr<Result> read_from_actor(session& s, const own_entry& query) {
  const auto answer = ask_for_outcome(s, read{{}, only(query)});
  if (answer && answer->code == raft_errc::not_allowed)
    return absl::PermissionDeniedError("only an operator's certificate may do that");
  if (!answer || answer->results.empty())
    return absl::UnavailableError("no leader answered in time");
  if (auto value = value_in_result<Result>(*answer->results.begin())) return *std::move(value);
  return absl::FailedPreconditionError(unknown_request);
}

// Proposes a request whose result is a count. `listing` is the command that shows its effect.
command_result write_to_actor(session& s, const own_entry& request, const char* listing,
                              const char* if_unknown,
                              const std::function<command_result(uint64_t)>& on_count);

}  // namespace troupe::tools
