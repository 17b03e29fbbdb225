// Memory for large values, in pages of 2 MiB where the system has them. A value of 31 MiB is copied
// from buffer to buffer, and each fresh buffer has 8,000 pages of 4 KiB. On virtual machines these
// cost far more than the copy: 120 ms and not 5, which other clients and nodes spend waiting.
//
// This replaces the operators of the whole program, and sets malloc's thresholds. Programs that
// embed a node choose for themselves.
#include <malloc.h>
#include <sys/mman.h>
#include <sys/resource.h>

#include <algorithm>
#include <cstdlib>
#include <new>

// Sanitizers have operators of their own.
#if !defined(__SANITIZE_ADDRESS__) && !defined(__SANITIZE_THREAD__)

namespace {

constexpr size_t page = 2 << 20, large = 2 * page;

// Each large block is mapped by itself, and goes back to the system when it is freed. Left alone,
// glibc moves such blocks into the heaps of its threads, where the holes between them grow to many
// times what is in use. With a fixed threshold, it must also be told how much a heap may keep.
[[gnu::constructor]] void keep_large_blocks_apart() {
  ::mallopt(M_MMAP_THRESHOLD, large);
  ::mallopt(M_TRIM_THRESHOLD, 2 * large);
}

// Aligning a block to a huge page maps up to 4 MiB that are never touched.
bool use_huge_pages = true;

// `ulimit -v` and `ulimit -d` count what is mapped, used or not, while --maxmemory counts what is
// used. So under such a limit the node maps little that it does not use.
[[gnu::constructor]] void save_address_space() {
  rlimit data{}, all{};
  if (::getrlimit(RLIMIT_DATA, &data) != 0 || ::getrlimit(RLIMIT_AS, &all) != 0) return;
  use_huge_pages = data.rlim_cur == RLIM_INFINITY && all.rlim_cur == RLIM_INFINITY;
  // Each arena of malloc reserves 64 MiB. One for each GiB takes a sixteenth of the limit.
  if (all.rlim_cur != RLIM_INFINITY)
    ::mallopt(M_ARENA_MAX, static_cast<int>(std::clamp<rlim_t>(all.rlim_cur >> 30, 1, 64)));
}

// The last part of a page stays in small ones, so that a value takes no more memory than before.
void* allocate_large(size_t size) {
  void* const memory = std::aligned_alloc(page, (size + page - 1) / page * page);
  if (memory != nullptr) ::madvise(memory, size / page * page, MADV_HUGEPAGE);
  return memory;
}

}  // namespace

void* operator new(size_t size) {
  while (true) {
    void* const memory =
        size < large || !use_huge_pages ? std::malloc(size == 0 ? 1 : size) : allocate_large(size);
    if (memory != nullptr) return memory;
    const std::new_handler handler = std::get_new_handler();
    if (handler == nullptr) throw std::bad_alloc();
    handler();
  }
}

void operator delete(void* memory) noexcept { std::free(memory); }
void operator delete(void* memory, size_t) noexcept { std::free(memory); }

#endif
