// Counts the mutexes that a process locks, for threads.py. Load it with LD_PRELOAD. LOCK_COUNTS
// names a file, in which the counts can be read while the process runs.
#include <dlfcn.h>
#include <fcntl.h>
#include <pthread.h>
#include <sys/mman.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <bit>
#include <cstdint>
#include <cstdlib>

namespace {

constexpr int slot_bits = 16;

// Mutexes with the same hash share a slot, so a count is never too low.
struct slot {
  std::atomic<uint64_t> locks, contended;
};
using slots = std::array<slot, size_t{1} << slot_bits>;

slots* counts = nullptr;

[[gnu::constructor]] void map_counts() {
  const int file = ::open(std::getenv("LOCK_COUNTS"), O_RDWR | O_CREAT | O_CLOEXEC, 0600);
  if (::ftruncate(file, sizeof(slots)) != 0) std::abort();
  counts = static_cast<slots*>(
      ::mmap(nullptr, sizeof(slots), PROT_READ | PROT_WRITE, MAP_SHARED, file, 0));
}

}  // namespace

extern "C" int pthread_mutex_lock(pthread_mutex_t* mutex) {
  static const auto lock =
      std::bit_cast<int (*)(pthread_mutex_t*)>(::dlsym(RTLD_NEXT, "pthread_mutex_lock"));
  if (counts == nullptr) return lock(mutex);
  auto& own = (*counts)[std::bit_cast<uintptr_t>(mutex) * 0x9e3779b97f4a7c15 >> (64 - slot_bits)];
  ++own.locks;
  if (::pthread_mutex_trylock(mutex) == 0) return 0;
  ++own.contended;
  return lock(mutex);
}
