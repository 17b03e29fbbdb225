// An estimate of how many different elements there were, in the string that Redis has for it.
//
// The string is a header and 16,384 registers. Dense, each has 6 bits, the lowest first. Sparse,
// they are runs: 00nnnnnn and 01nnnnnn nnnnnnnn are n + 1 zeros, and 1vvvvvnn is n + 1 times v + 1.
// The header is HYLL, a byte that is 1 if it is sparse, three unused bytes, and a count that Redis
// has cached: 8 bytes, the lowest first, whose top bit says that it is stale.
//
// One thread at a time.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace troupe::kv {

class hyperloglog {
 public:
  static constexpr size_t header_bytes = 16, registers = 1 << 14;

  // What an element does: it raises a register to at least this value.
  struct observation {
    size_t index = 0;
    uint8_t value = 0;

    // Where the register begins in a dense string. It ends there or in the next byte.
    size_t dense_offset() const { return header_bytes + index * 6 / 8; }
    // Changes the bytes of a dense string from that offset on. Returns whether it did.
    bool raise_in(std::string& bytes) const;
  };
  static observation observe(std::string_view element);

  // Whether a string of this size that begins with these bytes claims to be one.
  static bool is_header(std::string_view header, size_t size);
  static bool is_dense(std::string_view header);
  static std::optional<int64_t> cached_count(std::string_view header);
  static void mark_stale(std::string& header);

  // Takes in all elements of a string with such a header. False: its runs are corrupt.
  bool merge(std::string_view bytes);
  // Returns whether anything has changed.
  bool add(observation o);

  int64_t count() const;
  // Sparse while that is short and nothing dense was merged. The cached count is stale.
  std::string bytes() const;

 private:
  bool merge_runs(std::string_view runs);
  bool append_runs(std::string& out) const;

  std::array<uint8_t, registers> values_ = {};
  bool is_dense_ = false;
};

}  // namespace troupe::kv
