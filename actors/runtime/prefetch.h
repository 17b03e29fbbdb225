// With many groups an actor has left the cache since its last message, and would miss it line by
// line.
#pragma once

#include <cstddef>

namespace troupe::runtime {

void prefetch(const void* object, size_t size);

template <class T>
void prefetch(const T* object) {
  prefetch(object, sizeof(T));
}

}  // namespace troupe::runtime
