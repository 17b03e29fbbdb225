// Shows the time offset (core/time_offset.h) on the board, and how far this node's own clock is
// from the cluster's time. Logs when either changes.
#pragma once

#include <chrono>
#include <optional>

#include "actors/context/node_context.h"

namespace troupe {

class clock_watch {
 public:
  // `time` is that of the log at `now`; 0: it has none. Cheap while `offset` stays the same.
  void look(const node_context& node, instant now, log_time time, std::chrono::seconds offset);

 private:
  instant next_;
  std::optional<std::chrono::seconds> offset_;
  std::optional<std::chrono::seconds> skew_;  // at the last look
};

}  // namespace troupe
