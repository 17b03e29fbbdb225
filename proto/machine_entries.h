// The log entries that a leader writes for the state machines, and the versions of their rules.
#pragma once

#include <cstring>
#include <optional>
#include <string>
#include <string_view>

#include "batch.h"
#include "ids.h"

namespace troupe {

// Numbers the rules by which a machine applies commands. Every log begins with 0.
using machine_version = strong<struct machine_version_tag>;
inline constexpr machine_version max_machine_version{UINT16_MAX};

// The versions that a program has the rules of.
struct version_range {
  constexpr version_range() = default;
  constexpr version_range(uint64_t from, uint64_t to) : oldest(from), newest(to) {}

  constexpr bool contains(machine_version v) const { return oldest <= v && v <= newest; }
  bool operator==(const version_range&) const = default;
  // "version 1", or "versions 1 to 3"
  std::string text() const {
    const auto from = oldest == newest ? " " : "s " + std::to_string(oldest.value) + " to ";
    return "version" + from + std::to_string(newest.value);
  }

  machine_version oldest, newest;
};

// The entry of a batch_kind::version. With `from` equal to `to` it restates the version.
struct version_switch {
  machine_version from, to;
};

inline std::string entry_of_switch(const version_switch& s) {
  const uint64_t numbers[] = {s.from.value, s.to.value};
  return {reinterpret_cast<const char*>(numbers), sizeof numbers};
}

// Nothing for other batches. An entry of another length is for a version that no program has.
inline std::optional<version_switch> switch_in(const batch& b) {
  if (b.kind() != batch_kind::version) return std::nullopt;
  uint64_t numbers[] = {0, max_machine_version.next().value};
  const auto entry = *b.entries().begin();
  if (entry.size() == sizeof numbers) std::memcpy(numbers, entry.data(), sizeof numbers);
  return version_switch{machine_version(numbers[0]), machine_version(numbers[1])};
}

// In a blank batch: every machine computes a digest of its state here.
inline constexpr std::string_view digest_entry = "digest";

inline bool asks_for_digest(const batch& b) {
  return b.kind() == batch_kind::blank && *b.entries().begin() == digest_entry;
}

}  // namespace troupe
