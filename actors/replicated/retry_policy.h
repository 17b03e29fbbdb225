// Whether a client makes another attempt. The front actor, the Redis gateway and ctl all decide
// here. It needs no actor and no clock.
#pragma once

#include <optional>

#include "actors/messages/errors.h"
#include "actors/replicated/run.h"

namespace troupe {

struct retry_policy {
  // `read_only` lasts until the leader has space or has given way to another node. A client reports
  // it at once, unless it has promised its callers that a failover is only a delay.
  bool waits_for_space = false;
  // After `storage_failed`, the client can ask another member.
  bool has_other_servers = false;

  // Whether the client reports this refusal, and makes no further attempt.
  bool is_final(raft_errc code) const {
    if (code == raft_errc::read_only) return !waits_for_space;
    if (code == raft_errc::storage_failed) return !has_other_servers;
    return code == raft_errc::too_large || code == raft_errc::invalid;
  }
};

// Whether a write with this error may take effect all the same.
inline bool is_uncertain(raft_errc code) {
  return code == raft_errc::outcome_unknown || code == raft_errc::dropped;
}

// What a client knows of one of its runs, over all attempts.
struct run_attempts {
  // Takes the outcome of an attempt with `count` commands. Returns the code for the caller, or
  // nothing if another attempt is due. With `none`, `results` are left as those of the commands.
  std::optional<raft_errc> on_outcome(const retry_policy& policy, raft_errc code, log_index index,
                                      frames_view& results, uint32_t count) {
    may_be_applied |= is_uncertain(code);
    if (code != raft_errc::none)
      return policy.is_final(code) && !may_be_applied ? std::optional(code) : std::nullopt;
    // Without a verdict, the machine is no deduplicator.
    const auto verdict = results.empty()
                             ? std::nullopt
                             : codec::decode<run_verdict>(*take_front(results, 1).begin());
    const auto status = verdict ? verdict->status : run_status::results_lost;
    if (status == run_status::out_of_order) return std::nullopt;
    if (status == run_status::expired && !may_be_applied) return since = index, std::nullopt;
    if (status != run_status::applied || results.size() != count) return raft_errc::outcome_unknown;
    header_at = log_index(verdict->index);
    return raft_errc::none;
  }

  bool may_be_applied = false;     // an attempt had an unknown outcome
  std::optional<log_index> since;  // see run_header
  log_index header_at;             // when it is applied
};

}  // namespace troupe
