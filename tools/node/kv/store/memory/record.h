// A key and its value in a table.h, as one block of memory: a header of 24 bytes, the time when it
// expires if there is one, the key, and the value. Most keys and values are so short that blocks of
// their own would double the memory, and each would be one more miss of the processor's cache.
#pragma once

#include <algorithm>
#include <bit>
#include <cstdint>
#include <cstring>
#include <initializer_list>
#include <memory>
#include <new>
#include <string_view>

#include "proto/ids.h"

namespace troupe::kv {

class record {
 public:
  struct deleter {
    void operator()(record* r) const { ::operator delete(r); }
  };
  using owner = std::unique_ptr<record, deleter>;

  // The value is the concatenation of `parts`. The sizes of blocks differ by `least_step` or more,
  // which is a power of two.
  static owner make(std::string_view key, std::initializer_list<std::string_view> parts,
                    log_time expires, size_t least_step) {
    size_t size = 0;
    for (const auto part : parts) size += part.size();
    // EXPIRE must not have to copy a long value.
    const bool has_time = expires || size > 256;
    void* const block =
        ::operator new(block_size(key_offset(has_time) + key.size() + size, least_step));
    owner made(new (block) record(key.size(), size, has_time));
    made->set_expires(expires);
    char* end = put(key, made->at(key_offset(has_time)));
    for (const auto part : parts) end = put(part, end);
    return made;
  }
  record(const record&) = delete;
  record& operator=(const record&) = delete;

  std::string_view key() const { return {at(key_offset(has_time_)), key_size_}; }
  std::string_view value() const { return {at(value_offset()), value_size_}; }
  char* value_to_edit() { return at(value_offset()); }
  log_time expires() const {
    log_time time;
    if (has_time_) std::memcpy(&time.value, at(sizeof(record)), sizeof time);
    return time;
  }

  // Whether the block has the right size for such a value and time, so that these may follow:
  bool suits(size_t value_size, log_time expires, size_t least_step) const {
    return (has_time_ || !expires) &&
           (value_size == value_size_ || block_size(value_offset() + value_size, least_step) ==
                                             block_size(value_offset() + value_size_, least_step));
  }
  void set_expires(log_time time) {
    if (has_time_) std::memcpy(at(sizeof(record)), &time.value, sizeof time);
  }
  // As std::string's, for the value.
  void replace(size_t first, size_t count, std::string_view part) {
    char* const begin = at(value_offset() + first);
    if (const size_t rest = value_size_ - first - count; rest > 0 && count != part.size())
      std::memmove(begin + part.size(), begin + count, rest);
    put(part, begin);
    value_size_ += part.size() - count;
  }

  // For the table.
  record* next = nullptr;
  uint64_t hash : 48 = 0;
  uint64_t view : 13 = 0;  // number of the last view that does not need it any more; 0: none
  uint64_t type : 3 = 0;
  bool is_packed : 1 = false;  // packing.h

 private:
  record(size_t key_size, size_t value_size, bool has_time)
      : key_size_(key_size), has_time_(has_time), value_size_(value_size) {}

  // Large sizes come in steps of at most a sixteenth, so a value that grows is seldom copied, and
  // no capacity is stored. malloc adds 8 bytes and rounds up to 16.
  static size_t block_size(size_t bytes, size_t least_step) {
    const size_t step = std::max(least_step, std::bit_floor(bytes + 7) / 16);
    return ((bytes + 7) | (step - 1)) - 7;
  }
  static char* put(std::string_view bytes, char* at) { return at + bytes.copy(at, bytes.size()); }
  static size_t key_offset(bool has_time) {
    return sizeof(record) + (has_time ? sizeof(log_time) : 0);
  }
  size_t value_offset() const { return key_offset(has_time_) + key_size_; }
  char* at(size_t offset) { return reinterpret_cast<char*>(this) + offset; }
  const char* at(size_t offset) const { return reinterpret_cast<const char*>(this) + offset; }

  uint32_t key_size_ : 30;
  bool has_time_ : 1;
  uint32_t value_size_;
};
static_assert(sizeof(record) == 24);

}  // namespace troupe::kv
