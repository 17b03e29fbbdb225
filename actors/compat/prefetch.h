// With many groups an actor has left the cache since its last message, and would miss it line by
// line.
#pragma once

#include <cstddef>

namespace troupe::compat {

void prefetch(const void* object, size_t size);

}  // namespace troupe::compat
