// The board of a node in the form that operators and other nodes get.
#pragma once

#include "actors/core/timing.h"
#include "actors/protocol/board/observed.h"
#include "actors/protocol/messages/messages.h"

namespace troupe {

status status_of(const metrics& m, instant now);
// With what the actors count, and the node's health.
status status_of(const observed& board, instant now, const core::timing& timing = {});

}  // namespace troupe
