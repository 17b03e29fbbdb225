// The example tools/examples/locks.h, with clients that release their lock, exit with it, or crash
// together with their handle. Whatever the faults are:
//
// - the lock never has two holders, and its tokens grow;
// - when the faults end, each client that waits gets the lock.
#pragma once

#include <memory>

#include "testing/simulator/guests.h"

namespace troupe::sim {

std::unique_ptr<guests> lock_users();

}  // namespace troupe::sim
