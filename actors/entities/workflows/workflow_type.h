// A workflow without its C++ types: what workflow.h gives to the rest of this folder.
#pragma once

#include <string>
#include <string_view>

#include "replay.h"

namespace troupe::entity_detail {

struct workflow_type {
  const codec::description &input, &result;
  timer_delay retention;
  // Calls the function, and returns the bytes of its result.
  std::string (*call)(replay& pass, std::string_view input) = nullptr;
};

}  // namespace troupe::entity_detail
