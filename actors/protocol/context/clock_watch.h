// Shows the time offset (core/time_offset.h) on the board, and how far this node's own clock is
// from the cluster's time. Logs when either changes.
#pragma once

#include <chrono>
#include <optional>

#include "actors/protocol/context/node_context.h"

namespace troupe {

class clock_watch {
 public:
  // Publishes the offset and the skew. `time` is the log time at `now`, or 0 if the log has no time
  // yet. While `offset` stays the same, the work is done at most once a second.
  void look(const node_context& node, instant now, log_time time, std::chrono::seconds offset);

 private:
  instant next_;
  std::optional<std::chrono::seconds> offset_;
  std::optional<std::chrono::seconds> skew_;  // at the last look
};

}  // namespace troupe
