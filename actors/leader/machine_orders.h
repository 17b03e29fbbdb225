// What a leader knows of the machine versions, and the operators who wait for a switch or a check
// to be committed. machine_orders.cc writes those entries.
#pragma once

#include <deque>
#include <optional>

#include "actors/core/versions.h"
#include "actors/messages/route.h"

namespace troupe {

struct machine_orders {
  static constexpr size_t max_waiting = 64;

  core::version_offers offers;
  machine_version version;  // at the end of the log, or an earlier one while `known` is false
  bool known = false;       // once the machine has applied the entries of earlier leaders
  bool is_new = false;      // the log has neither a command nor a switch yet
  std::deque<std::pair<log_id, route>> waiting = {};
};

}  // namespace troupe
