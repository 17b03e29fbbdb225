// The random decisions of memory_env, which depend only on a seed.
#pragma once

#include <cstdint>

namespace troupe::storage {

// splitmix64 is random enough to decide what survives.
class random_bits {
 public:
  explicit random_bits(uint64_t seed) : state_(seed) {}
  uint64_t below(uint64_t n) {
    uint64_t z = (state_ += 0x9e3779b97f4a7c15);
    z = (z ^ (z >> 30)) * 0xbf58476d1ce4e5b9;
    z = (z ^ (z >> 27)) * 0x94d049bb133111eb;
    return (z ^ (z >> 31)) % n;
  }

 private:
  uint64_t state_;
};

// Decides what survives a crash of all that is unsynced: anything from nothing to everything.
class survival {
 public:
  explicit survival(uint64_t seed) : random_(seed), quarters_(random_.below(5)) {}
  bool keeps() { return random_.below(4) < quarters_; }
  // The same for changes that survive only in order: after the first false, `ended` keeps it false.
  bool keeps_after(bool* ended) {
    *ended = *ended || quarters_ == 0 || (quarters_ < 4 && random_.below(4u << quarters_) == 0);
    return !*ended;
  }

 private:
  random_bits random_;
  uint64_t quarters_;
};

}  // namespace troupe::storage
