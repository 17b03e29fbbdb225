// Which commands and keys clients use most. They are counted only after somebody has asked for
// them, and then not for long, so that it costs a machine nothing.
//
// What is counted is no part of the replicated state. One thread at a time.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "absl/container/flat_hash_map.h"
#include "tools/node/kv/engine/registry.h"

namespace troupe::kv {

class busiest {
 public:
  // So many commands are counted, and so many bytes of each key tell it from others. That bounds
  // the memory.
  static constexpr uint32_t most_commands = 1 << 15;
  static constexpr size_t key_bytes = 100;
  // So many names are told.
  static constexpr size_t most_told = 20;

  // Counts the commands that follow, from 0. `name` tells this count from others.
  void begin(int64_t name);
  bool is(int64_t name) const { return name_ == name; }
  void see(const invocation& i) {
    if (left_ > 0) count(i);
  }
  void see(std::string_view command, std::string_view key);
  // Arguments (entry.h): how many commands were counted, and then, the most frequent first, each
  // name and how often it came. Numbers are decimal. A command counts for its first key.
  std::string commands() const { return told(commands_); }
  std::string keys() const { return told(keys_); }

 private:
  using counts = absl::flat_hash_map<std::string, int64_t>;

  std::string told(const counts& all) const;
  void count(const invocation& i);

  std::optional<int64_t> name_;
  uint32_t left_ = 0;  // to be counted
  uint32_t counted_ = 0;
  counts commands_, keys_;
};

}  // namespace troupe::kv
