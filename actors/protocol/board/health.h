// The one definition of health, for ctl, probes and the status page: whether a write would be
// taken.
#pragma once

#include <string>

#include "actors/core/timing.h"
#include "actors/protocol/board/metrics.h"

namespace troupe {

inline constexpr char no_space_for_writes[] = "writes are refused for lack of free space";

// Why a write that is sent to this node now would fail; empty if it would be taken.
std::string write_obstacle(const metrics& m, instant now, const core::timing& timing);

inline constexpr char state_is_loading[] = "the state is still loading";

}  // namespace troupe
