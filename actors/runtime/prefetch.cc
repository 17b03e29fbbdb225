#include "actors/runtime/prefetch.h"

namespace troupe::runtime {

void prefetch(const void* object, size_t size) {
  constexpr size_t cache_line = 64;
  for (size_t at = 0; at < size; at += cache_line)
    __builtin_prefetch(static_cast<const char*>(object) + at);
}

}  // namespace troupe::runtime
