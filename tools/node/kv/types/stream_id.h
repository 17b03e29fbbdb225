// The id of an entry in a stream. Thread safe: it is a plain value.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "tools/node/kv/format/big_endian.h"

namespace troupe::kv {

struct stream_id {
  static constexpr size_t key_bytes = 16;

  uint64_t ms = 0, sequence = 0;

  static constexpr stream_id greatest() { return {UINT64_MAX, UINT64_MAX}; }
  std::strong_ordering operator<=>(const stream_id&) const = default;

  // Nothing at the ends.
  std::optional<stream_id> next() const {
    if (*this == greatest()) return std::nullopt;
    return stream_id{sequence == UINT64_MAX ? ms + 1 : ms, sequence + 1};
  }
  std::optional<stream_id> previous() const {
    if (*this == stream_id()) return std::nullopt;
    return stream_id{sequence == 0 ? ms - 1 : ms, sequence - 1};
  }

  // As clients see it.
  std::string text() const { return std::to_string(ms) + '-' + std::to_string(sequence); }
  // Bytes that are in the order of the ids.
  std::string key() const {
    std::string bytes;
    append_big_endian(ms, 8, bytes);
    append_big_endian(sequence, 8, bytes);
    return bytes;
  }
  // The id whose key these bytes begin with.
  static stream_id at(std::string_view bytes) {
    return {big_endian_at(bytes, 8), big_endian_at(bytes.substr(8), 8)};
  }
};

}  // namespace troupe::kv
