// The scripts that the clients of this node have sent, by their SHA-1. Beyond a bound, the one that
// was used longest ago is forgotten, and its client sends it again after NOSCRIPT.
//
// One thread at a time.
#pragma once

#include <list>
#include <string>
#include <string_view>
#include <utility>

#include "absl/container/flat_hash_map.h"

namespace troupe::redis {

class script_cache {
 public:
  static constexpr size_t most_bytes = 32 << 20, overhead = 256;

  // Null if it is unknown. Valid until the next add() or clear().
  const std::string* find(const std::string& sha) {
    const auto found = index_.find(sha);
    if (found == index_.end()) return nullptr;
    scripts_.splice(scripts_.end(), scripts_, found->second);
    return &found->second->second;
  }

  // It is not there yet.
  void add(const std::string& sha, std::string_view source) {
    index_[sha] = scripts_.emplace(scripts_.end(), sha, source);
    for (bytes_ += source.size() + overhead; bytes_ > most_bytes; scripts_.pop_front()) {
      bytes_ -= scripts_.front().second.size() + overhead;
      index_.erase(scripts_.front().first);
    }
  }

  void clear() {
    scripts_.clear();
    index_.clear();
    bytes_ = 0;
  }

 private:
  using scripts = std::list<std::pair<std::string, std::string>>;

  scripts scripts_;
  absl::flat_hash_map<std::string, scripts::iterator> index_;
  size_t bytes_ = 0;
};

}  // namespace troupe::redis
