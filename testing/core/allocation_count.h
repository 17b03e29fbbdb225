// Lets a test prove that a hot path does not allocate.
#pragma once

#include <cstdint>

namespace troupe::core {

// How often this thread has called operator new. Linking this library replaces the operator in the
// whole test.
uint64_t allocation_count();
// How many bytes it has asked for.
uint64_t allocated_bytes();

}  // namespace troupe::core
