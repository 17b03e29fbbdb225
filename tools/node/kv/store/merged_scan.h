// Scans a database together with a buffer's changes to it, at a cost that does not grow with the
// number of changes.
//
// The database must not change while this object lives. One thread at a time.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/container/btree_set.h"
#include "tools/node/kv/store/store.h"

namespace troupe::kv {

class merged_scan {
 public:
  // A key that has changed never becomes unchanged again.
  enum class key_state : uint8_t { unchanged, written, removed };

  // `base` is null if the buffer has cleared it.
  merged_scan(const database* base, std::function<key_state(std::string_view)> state_of)
      : base_(base), state_of_(std::move(state_of)) {}

  // Call it for each change. `key` outlives this object.
  void on_change(std::string_view key) { changed_.emplace(database::hash_of(key), key); }
  // As database::scan.
  uint64_t scan(uint64_t cursor, uint64_t count,
                absl::FunctionRef<void(std::string_view key)> visit,
                absl::FunctionRef<bool()> go_on);

 private:
  using hashed_key = std::pair<uint64_t, std::string_view>;
  // All unchanged keys from some hash up to `end`, in order.
  struct page {
    std::vector<std::pair<uint64_t, std::string>> keys;
    uint64_t end = database::hash_limit;
  };

  page read_unchanged(uint64_t from);
  void add_gap(uint64_t begin, uint64_t end);
  bool merge(uint64_t from, const page& unchanged, absl::FunctionRef<bool(hashed_key)> take);

  const database* const base_;
  const std::function<key_state(std::string_view)> state_of_;
  absl::btree_set<hashed_key> changed_;  // a removed key stays until a scan meets it
  // Disjoint ranges of hashes without an unchanged key: the beginning of each, by its end.
  std::map<uint64_t, uint64_t> gaps_;
};

}  // namespace troupe::kv
