#include "testing/core/allocation_count.h"

#include <cstdlib>
#include <new>

// In a file of its own: a compiler that sees both `new` and these definitions warns of a mismatched
// pair.
namespace {

thread_local uint64_t allocations = 0, bytes = 0;

}  // namespace

uint64_t troupe::core::allocation_count() { return allocations; }
uint64_t troupe::core::allocated_bytes() { return bytes; }

void* operator new(size_t size) {
  ++allocations;
  bytes += size;
  if (void* memory = std::malloc(size)) return memory;
  std::abort();
}

void operator delete(void* memory) noexcept { std::free(memory); }

void operator delete(void* memory, size_t) noexcept { std::free(memory); }
