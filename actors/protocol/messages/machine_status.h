// What a node shows of its state machine's version and digest.
#pragma once

#include <optional>
#include <string>

#include "../../../proto/ids.h"
#include "../../../proto/state_digest.h"
#include "../../core/versions.h"

namespace troupe {

// What the machine made of the newest entry that asked for a digest.
struct digest_report {
  log_index at;
  bool pending = false;
  std::optional<state_digest> digest = {};  // none: it has no digests, or was making a snapshot

  bool operator==(const digest_report&) const = default;
};

struct machine_status {
  machine_version version;  // of the last entry that it applied
  core::version_offer offer;
  // Why it neither applies nor answers although it has a state: it lacks a version or has
  // diverged. Empty while it works.
  std::string halted;
  bool diverged = false;
  digest_report check;
  bool disputed = false;         // at the last comparison digests differed, and none had a majority
  std::string description = {};  // of its command_format; only in a status, and not in metrics
  std::string problem = {};      // see raft::report_problem

  // Whether a node that has applied up to `applied` may still give a digest for the entry `at`.
  bool owes_digest(log_index at, log_index applied) const {
    return halted.empty() && (check.at == at ? check.pending : applied < at);
  }
  bool operator==(const machine_status&) const = default;
};

}  // namespace troupe
