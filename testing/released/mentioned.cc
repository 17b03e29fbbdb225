// What the comments of the supported headers named, from release 0.1.0 to 0.4.0.
#include "actors/raft.h"

static_assert(troupe::intake::bound == size_t{32} << 20);

// These come later, since raft.h alone must bring the bound.
#include "actors/edge/intake.h"
#include "actors/replicated/effects.h"
