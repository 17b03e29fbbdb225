// Counts the work and the memory of a command, and ends one that needs more than it may.
//
// All replicas must end it at the same point, so a charge depends on the command and the logical
// state alone: never on the store, an allocator or a library. A unit of work is roughly a
// nanosecond in memory. The charges are part of the rules of a machine version.
#pragma once

#include <cstdint>

namespace troupe::kv {

// Units of work for each byte of a budget.
inline constexpr uint64_t work_per_byte = 8;

// Unwinds a command to the executor, which discards its changes.
struct budget_exceeded {};

class meter {
 public:
  void begin(uint64_t max_work = UINT64_MAX, uint64_t max_memory = UINT64_MAX) {
    max_work_ = max_work;
    max_memory_ = max_memory;
    work_ = held_ = borrowed_ = 0;
  }
  uint64_t work() const { return work_; }
  uint64_t held() const { return held_; }

  void charge(uint64_t work) {
    if ((work_ += work) > max_work_) throw budget_exceeded();
  }
  // Goes back to an earlier work(), so that what was charged since then no longer counts.
  void refund_to(uint64_t work) { work_ = work; }
  // For one access to a key or a page.
  void charge_access(uint64_t bytes) { charge(100 + bytes / 8); }
  // More, if it may have to be read from a disk.
  void charge_fetch() { charge(1000); }

  // Memory of changes that are buffered.
  void hold(uint64_t bytes) {
    held_ += bytes;
    check_memory();
  }
  void release(uint64_t bytes) { held_ -= bytes; }
  // Memory that a command needs until its end.
  void borrow(uint64_t bytes) {
    borrowed_ += bytes;
    check_memory();
  }
  void end_command() { borrowed_ = 0; }

 private:
  void check_memory() const {
    if (held_ + borrowed_ > max_memory_) throw budget_exceeded();
  }

  uint64_t work_ = 0, held_ = 0, borrowed_ = 0;
  uint64_t max_work_ = UINT64_MAX, max_memory_ = UINT64_MAX;
};

}  // namespace troupe::kv
