// A hash map from strings whose elements are stored, visited and destroyed in the order of their
// insertion. So neither a pass over a large one nor its growth waits for memory at each element.
//
// Elements never move. One thread at a time.
#pragma once

#include <cstddef>
#include <deque>
#include <string>
#include <string_view>
#include <utility>

#include "absl/container/flat_hash_set.h"
#include "absl/hash/hash.h"

namespace troupe::kv {

template <class Value>
class insertion_map {
 public:
  using element = std::pair<const std::string, Value>;

  // Null if the key is absent.
  element* find(std::string_view key) const {
    if (index_.empty()) return nullptr;
    const auto it = index_.find(probe{hash_of(key), key});
    return it == index_.end() ? nullptr : it->at;
  }
  bool contains(std::string_view key) const { return find(key) != nullptr; }
  // The key must be absent.
  element& insert(std::string_view key, Value value) {
    element& added = elements_.emplace_back(key, std::move(value));
    index_.insert(slot{hash_of(key), &added});
    return added;
  }
  void clear() {
    index_.clear();
    elements_.clear();
  }

  bool empty() const { return elements_.empty(); }
  auto begin() { return elements_.begin(); }
  auto end() { return elements_.end(); }
  auto begin() const { return elements_.begin(); }
  auto end() const { return elements_.end(); }

 private:
  struct slot {
    size_t hash = 0;
    element* at = nullptr;
    std::string_view key() const { return at->first; }
  };
  struct probe {
    size_t hash = 0;
    std::string_view text;
    std::string_view key() const { return text; }
  };
  struct stored_hash {
    using is_transparent = void;
    size_t operator()(const auto& s) const { return s.hash; }
  };
  struct same_key {
    using is_transparent = void;
    bool operator()(const auto& a, const auto& b) const {
      return a.hash == b.hash && a.key() == b.key();
    }
  };

  // Debian's Abseil hashes only its own string_view quickly.
  static size_t hash_of(std::string_view key) {
    return absl::Hash<absl::string_view>()({key.data(), key.size()});
  }

  std::deque<element> elements_;
  absl::flat_hash_set<slot, stored_hash, same_key> index_;
};

}  // namespace troupe::kv
