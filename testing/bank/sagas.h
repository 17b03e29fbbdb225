// Random workflows of calls, tasks, children, races and messages. Their values have sizes around
// each bound, their undo steps fail at times, and cancellations come at any moment.
//
// Whatever the faults are, each run ends. No step acts after its undo step, and a run that has
// failed leaves no step in effect. That holds for a retry too, and the list of runs agrees with
// their results and erasures.
#pragma once

#include <memory>

#include "testing/simulator/guests.h"

namespace troupe::sim {

std::unique_ptr<guests> random_sagas();

}  // namespace troupe::sim
