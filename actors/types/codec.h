// Turns a program's values into the bytes of log entries and snapshots, and back.
//
// It calls the `inspect` functions that CAF programs have anyway, but the format is Troupe's own
// (README.md), so the bytes do not depend on the version of CAF or on the machine.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "reader.h"
#include "writer.h"

namespace troupe::codec {

template <class T>
void append(std::string& out, const T& value) {
  static_cast<void>(writer(out)(value));
}

template <class T>
std::string encode(const T& value) {
  std::string bytes;
  append(bytes, value);
  return bytes;
}

template <class T>
std::optional<T> decode(std::string_view bytes, std::span<const std::string> initial_fields = {}) {
  // A response wraps a message, and a result in an optional, so it may nest two levels deeper.
  constexpr int depth = max_message_depth + (requires { typename T::response_to; } ? 2 : 0);
  T value{};
  if (!reader(bytes, depth, initial_fields).get_all(value)) return std::nullopt;
  return value;
}

}  // namespace troupe::codec
