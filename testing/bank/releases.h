// Releases of one program in the simulation. Nodes get compatible and faulty releases at random,
// and are rolled back. Their bank exchanges calls with a branch, which is restored, copied, removed
// and created again. What must hold:
//
// - all replicas have the same state after each deposit;
// - a deposit of a kind that the cluster has taken is never refused, nor is a good release;
// - a call that is reported as handled has run, none runs twice, and each gets a response;
// - the holder of the branch's lock learns of each new life, and the next one gets the lock;
// - health is never green while a member has a faulty release;
// - when the faults have ended, health is green, except during two further ones: a member with a
//   faulty release, beside which the others serve, and calls that wait for a removed branch.
#pragma once

#include <memory>

#include "testing/simulator/guests.h"

namespace troupe::sim {

std::unique_ptr<guests> program_releases();

}  // namespace troupe::sim
