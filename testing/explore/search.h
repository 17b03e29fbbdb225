// Visits the states of a cluster breadth first, so that a counterexample is a shortest one.
#pragma once

#include <cstdint>
#include <ostream>
#include <string>
#include <vector>

#include "testing/explore/setup.h"

namespace troupe::explore {

struct search_result {
  uint64_t states = 0;
  uint64_t depth = 0;  // all states up to so many steps were visited
  bool is_exhausted = false;
  std::string broken;              // the rule; empty: none
  std::vector<std::string> story;  // the steps that break it
};

// Stops at the first broken rule, or soon after `max_states`.
search_result search(const setup& bounds, uint64_t max_states = UINT32_MAX - 10'000);

std::ostream& operator<<(std::ostream& out, const search_result& r);

}  // namespace troupe::explore
