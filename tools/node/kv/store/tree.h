// A sequence of any length in pages, so that a change rewrites few bytes, and a search reads few.
//
// An entry has a key and a value. Lists are sequences without keys, where the rank of an entry
// counts. All else is in the order of the keys and is searched. Inner pages say how many entries
// are below each of their children and what the first key is there, so both ways down take as many
// steps as the tree is high. (It is a B+ tree with counts.)
//
// The top page, the root, is kept by the owner of the tree, so a short sequence has no other page.
// One thread at a time.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "tools/node/kv/store/pages.h"

namespace troupe::kv {

class tree {
 public:
  enum class order : uint8_t {
    by_key,
    by_arrival,  // while there is one page, then by key: new entries come last
  };
  struct entry {
    std::string_view key;
    std::string_view value;
  };
  // Where a key is, or where it would be.
  struct place {
    uint64_t rank = 0;
    bool found = false;
    std::string_view value;  // valid until the next call
  };

  // Takes what append_to() wrote from the beginning of `roots`; empty: there are no entries.
  tree(pages& in, std::string_view& roots, order o = order::by_key);
  void append_to(std::string& roots) const;

  uint64_t size() const;
  // Whether there is more than the root.
  bool has_pages() const;
  size_t root_bytes() const { return root_.size(); }
  // Whether two children of the root were joined. Even an entry that is replaced by itself can do
  // that, and then the old root must not be used again.
  bool has_joined() const { return has_joined_; }

  place find(std::string_view key) const;
  // Valid until the next call.
  entry at(uint64_t rank) const;
  // Visits entries from a rank on, until `visit` returns false. `visit` may read other trees.
  void walk(uint64_t first, absl::FunctionRef<bool(entry)> visit) const;
  // The same towards the beginning.
  void walk_back(uint64_t last, absl::FunctionRef<bool(entry)> visit) const;

  void insert(uint64_t rank, entry e) { change(rank, 0, &e); }
  void replace(uint64_t rank, entry e) { change(rank, 1, &e); }
  void erase(uint64_t first, uint64_t count = 1) { change(first, count, nullptr); }
  // By key. Inserts or replaces, and returns whether the key is new.
  bool put(entry e) {
    const place p = find(e.key);
    if (p.found)
      replace(p.rank, e);
    else
      insert(p.rank, e);
    return !p.found;
  }
  // Returns whether the key was there.
  bool erase_key(std::string_view key) {
    const place p = find(key);
    if (p.found) erase(p.rank);
    return p.found;
  }

  // For whole trees: `roots` are those of one or more. Returns the roots of copies.
  static std::string copy(pages& in, std::string_view roots);
  // Of the tree with this number, from its root alone; empty if it has no entries or is not there.
  static std::string_view first_key(std::string_view roots, size_t number);
  static void drop(pages& in, std::string_view roots);
  // What their pages count for in store::used, estimated from so many children of each page.
  static uint64_t bytes_in_pages(pages& in, std::string_view roots, uint64_t samples);
  // Removes up to `most` pages of what was dropped.
  static void remove_dropped(pages& in, size_t most);

 private:
  struct slot;
  enum class where : uint8_t { first, last, between };

  // The way that find() took last, while the tree has not changed. Most commands search a key, and
  // then search it again or change the tree there.
  struct trail {  // NOLINT(*-member-init): `depth` says how many of the steps are set
    struct step {
      page_id page;
      uint32_t size;     // of that page
      uint32_t entries;  // in and below it
      uint32_t above;    // where the slot that names it ends, in the page above
    };
    std::array<step, 8> steps;
    size_t depth = 0;  // 0: there is none
    uint64_t rank = 0;
    size_t begin = 0, end = 0;  // of the entry in the last page; equal if it was not found
  };

  std::optional<place> find_again(std::string_view key) const;
  bool keeps_first_key(const entry* added) const;
  bool change_at_trail(uint64_t first, uint64_t count, const entry* added);
  void count_along_trail(char* leaf, int64_t more);
  void charge_trail() const;
  void change(uint64_t first, uint64_t count, const entry* added);
  void splice(std::string& page, uint64_t first, uint64_t count, const entry* added, where at);
  void join_neighbour(const std::string& page, slot& s, std::string& child);
  void keep_child(std::string& page, slot s, std::string_view child, where at);
  void grow(where at);
  static void append_child(std::string_view page, page_id id, std::string& out);
  static void sort(std::string& page);
  static void cut(std::string_view page, where at, std::vector<std::string>& parts);
  static uint64_t bytes_below(pages& in, std::string_view page, uint64_t samples);
  static std::string copy_of(pages& in, std::string_view page);
  bool walk(std::string_view page, uint64_t first, absl::FunctionRef<bool(entry)> visit) const;
  bool walk_back(std::string_view page, uint64_t last, absl::FunctionRef<bool(entry)> visit) const;

  pages& in_;
  order order_;
  bool has_joined_ = false;
  std::string root_;
  mutable trail trail_;
};

}  // namespace troupe::kv
