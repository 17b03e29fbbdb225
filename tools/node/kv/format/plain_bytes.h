// Structs of numbers, without padding, as they are stored: little endian.
#pragma once

#include <cstring>
#include <optional>
#include <string_view>
#include <type_traits>

namespace troupe::kv {

template <class Struct>
requires std::has_unique_object_representations_v<Struct> std::string_view as_bytes(
    const Struct& s) {
  return {reinterpret_cast<const char*>(&s), sizeof s};
}

// The one that begins there, however that is aligned.
template <class Struct>
Struct plain_at(const char* at) {
  Struct s{};
  std::memcpy(static_cast<void*>(&s), at, sizeof s);
  return s;
}

// Nothing if the size is wrong.
template <class Struct>
requires std::has_unique_object_representations_v<Struct> std::optional<Struct> from_bytes(
    std::string_view bytes) {
  if (bytes.size() != sizeof(Struct)) return std::nullopt;
  return plain_at<Struct>(bytes.data());
}

}  // namespace troupe::kv
