// The library's own queries to a replicated actor or shard.
#pragma once

#include <string>

#include "actors/replicated/types/own_entries.h"
#include "actors/replicated/types/own_request.h"
#include "tools/ctl/common/admin.h"
#include "tools/ctl/common/command.h"

namespace troupe::tools {

absl::StatusOr<std::string> result_of_query(session& s, const own_entry& query);

template <class Result>
absl::StatusOr<Result> read_from_actor(session& s, const own_entry& query) {
  TROUPE_TRY_LET(const auto result, result_of_query(s, query));
  if (auto value = value_in_result<Result>(result)) return *std::move(value);
  return absl::FailedPreconditionError(unknown_request);
}

}  // namespace troupe::tools
