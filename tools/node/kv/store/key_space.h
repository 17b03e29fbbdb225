// Several sets of keys in one store, for Redis' databases (engine/databases.h).
//
// A key of space 0 is stored as it is. Others are stored behind a magic and their space, and so is
// a key of space 0 that looks like them.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "tools/node/kv/format/big_endian.h"

namespace troupe::kv {

enum class key_space : uint32_t {};

inline constexpr std::string_view space_magic = "\xf5\x9c\x1e\xd7\x83\x4b\xe2\x6a";
inline constexpr size_t prefix_bytes = space_magic.size() + sizeof(key_space);

inline bool has_prefix(std::string_view stored) {
  return stored.size() >= prefix_bytes && stored.starts_with(space_magic);
}
inline key_space space_of(std::string_view stored) {
  return key_space(
      has_prefix(stored) ? big_endian_at(stored.substr(space_magic.size()), sizeof(key_space)) : 0);
}

// No database has these. Each has one key: the directory of the databases, and the schedule of the
// hashes whose fields expire (store.h).
inline constexpr key_space directory_space{UINT32_MAX}, schedule_space{UINT32_MAX - 1};
inline bool is_hidden(std::string_view stored) { return space_of(stored) >= schedule_space; }

inline std::string_view without_prefix(std::string_view stored) {
  return has_prefix(stored) ? stored.substr(prefix_bytes) : stored;
}
// The result may be in `buffer`.
inline std::string_view as_stored(key_space space, std::string_view key, std::string& buffer) {
  if (space == key_space() && !has_prefix(key)) return key;
  buffer = space_magic;
  append_big_endian(static_cast<uint32_t>(space), sizeof space, buffer);
  return buffer += key;
}

struct space_size {
  int64_t keys = 0, expiring = 0;

  space_size& operator+=(const space_size& more) {
    keys += more.keys;
    expiring += more.expiring;
    return *this;
  }
  bool operator==(const space_size&) const = default;
};

// Counts the keys that have a prefix.
class space_sizes {
 public:
  void add(key_space space, space_size change) {
    total_ += change;
    if ((all_[space] += change) == space_size()) all_.erase(space);
  }
  // Of one space, or of all.
  space_size of(std::optional<key_space> space) const {
    if (!space) return total_;
    const auto found = all_.find(*space);
    return found == all_.end() ? space_size() : found->second;
  }
  const std::map<key_space, space_size>& all() const { return all_; }

 private:
  std::map<key_space, space_size> all_;
  space_size total_;
};

}  // namespace troupe::kv
