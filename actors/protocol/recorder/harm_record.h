// The requests that have hung or crashed a member, and the handlers that are held back after a
// crash. The recorder's file keeps the newest few, so that a restart does not forget them.
#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include "actors/core/suspect_table.h"
#include "actors/protocol/recorder/recorder.h"

namespace troupe {

// Every fingerprint of a request has this bit. The recorder uses numbers without it for other
// facts.
inline constexpr uint64_t fingerprint_bit = 1;

class harm_record {
 public:
  explicit harm_record(recorder file) : file_(std::move(file)) {}

  // Keeps a suspect that is `harmful`, and drops one that has `returned`.
  void note(const core::suspect& s);
  void clear() { file_.access().harmful = {}; }

  struct recalled {
    std::vector<core::suspect> requests, holds;  // oldest first; a hold has no fingerprint
  };
  // What the last process has left. A request expires, unless that process has failed: a node that
  // crashes again and again keeps it, however long its restarts take. A hold lasts until it is
  // ended.
  recalled recall(bool has_failed);

 private:
  void add(uint64_t mark, node_id at);

  const recorder file_;
};

}  // namespace troupe
