// Values by name: the fields of a hash, or the members of a set.
//
// Names stay in the order of their arrival while all of them fit into one page of tree.h. Then they
// are in the order of their hashes, so that a cursor of HSCAN or SSCAN is a hash, as in store.h.
//
// One thread at a time.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "tools/node/kv/store/tree.h"

namespace troupe::kv {

class dictionary {
 public:
  // Names are in the pages above the entries, too, so they stay far below the bound of values.
  static constexpr size_t max_name_bytes = 64 << 10;

  struct entry {
    std::string_view name;
    std::string_view value;
  };

  // As for a tree.
  dictionary(pages& in, std::string_view& roots) : tree_(in, roots, tree::order::by_arrival) {}
  void append_to(std::string& roots) const { tree_.append_to(roots); }

  uint64_t size() const { return tree_.size(); }
  // Of the memory that this object holds.
  size_t root_bytes() const { return tree_.root_bytes(); }
  bool has_joined() const { return tree_.has_joined(); }
  // What these three return is valid until the next call.
  std::optional<std::string_view> find(std::string_view name) const;
  bool contains(std::string_view name) const { return find(name).has_value(); }
  entry at(uint64_t rank) const;

  // Inserts or replaces. Returns whether the name is new.
  bool put(std::string_view name, std::string_view value = {});
  // Returns whether the name was there.
  bool erase(std::string_view name);
  void erase_at(uint64_t rank) { tree_.erase(rank); }

  // Visits all entries until `visit` returns false. `visit` may read other collections.
  void walk(absl::FunctionRef<bool(entry)> visit) const;
  // Visits about `count` entries from a cursor on, which is 0 at first, or fewer when `visit`
  // returns false. Returns the next cursor, or 0 at the end. A name that is there throughout is
  // visited, whatever changes between two calls.
  uint64_t scan(uint64_t cursor, uint64_t count, absl::FunctionRef<bool(entry)> visit) const;

 private:
  tree tree_;
};

}  // namespace troupe::kv
