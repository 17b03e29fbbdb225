// Proposals that wait for machine::evaluate or for the format_guard, and the requests that came
// after them.
#pragma once

#include <deque>
#include <optional>
#include <vector>

#include "actors/messages/messages.h"

namespace troupe {

struct evaluation_queue {
  struct held {
    propose what;
    route to;
    std::vector<query> reads_behind = {};
  };

  std::deque<held> waiting;
  // The machine must have applied this entry first: the last one that may change its state.
  log_index barrier;
  log_index applied;
  // While the machine evaluates, and until the replacements are sealed, all batches have this time.
  std::optional<log_time> frozen;
  instant began;
  size_t in_machine = 0;  // so many of the first in `waiting`
};

}  // namespace troupe
