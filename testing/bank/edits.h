// A release with a changed rule and no machine version, in the simulation. When the faults have
// ended, some or all members get it, at once or in turn, with or without a snapshot before. What
// must hold:
//
// - no node reports a difference while all answers are the same;
// - once a node has given a request another answer than its client got, a node reports that;
// - a node that refuses the release runs the old one again.
#pragma once

#include <memory>

#include "testing/simulator/guests.h"

namespace troupe::sim {

std::unique_ptr<guests> edited_releases();

}  // namespace troupe::sim
