// Entries with fields, in the order of their ids, and the groups that read them.
//
// It has three trees: the entries, one record with its history, and that of consumer_groups.h.
// One thread at a time.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "tools/node/kv/format/entry.h"
#include "tools/node/kv/store/store.h"
#include "tools/node/kv/store/tree.h"
#include "tools/node/kv/types/consumer_groups.h"
#include "tools/node/kv/types/stream_id.h"

namespace troupe::kv {

class stream {
 public:
  static constexpr auto type = value_type::stream;

  struct entry {
    stream_id id;
    arguments fields;  // a name, its value, the next name …
  };
  // What outlasts the entries.
  struct history {
    stream_id last;         // new ids are greater
    stream_id max_deleted;  // by erase(); trimming does not count
    uint64_t added = 0;
  };
  enum class direction : uint8_t { up, down };
  // Whether entries that were removed before a group read them stay in its lag, as in version 1.
  enum class counting : uint8_t { with_removed, without_removed };

  // As for a tree.
  stream(pages& in, std::string_view& roots)
      : entries_(in, roots), history_(in, roots), groups_(in, roots) {}
  void append_to(std::string& roots) const;

  // From the first add() or set_past() on, also without entries.
  bool exists() const { return history_.size() > 0; }
  // For call::keep(), which removes a key only if this is 0. The entries are counted by length().
  uint64_t size() const { return history_.size(); }
  uint64_t length() const { return entries_.size(); }

  history past() const;
  void set_past(const history& h);

  // Of the entries that are there; 0-0 without any.
  stream_id first_id() const;
  stream_id top_id() const;
  uint64_t count_below(stream_id id) const { return entries_.find(id.key()).rank; }
  uint64_t count_above(stream_id id) const;
  // Valid until the next call.
  std::optional<entry> find(stream_id id) const;
  // Visits the entries from `least` to `greatest`, or back, until `visit` returns false. `visit`
  // may read other trees.
  void walk(stream_id least, stream_id greatest, direction d,
            absl::FunctionRef<bool(entry)> visit) const;

  // The id is greater than past().last.
  void add(stream_id id, std::span<const std::string_view> fields);
  // Returns whether the entry was there.
  bool erase(stream_id id);
  // Removes the first entries; there are as many.
  void trim(uint64_t count);

  consumer_groups& readers() { return groups_; }
  const consumer_groups& readers() const { return groups_; }
  // Where a group is that was at `from` and has read the next entry, which has this id.
  consumer_groups::position advanced(consumer_groups::position from, stream_id id,
                                     counting how) const;
  // How many entries a group has yet to read. Nothing if deletions hide that.
  std::optional<int64_t> lag_of(consumer_groups::position p, counting how) const;

 private:
  bool has_gap_from(stream_id id) const;
  int64_t added_up_to(stream_id id) const;

  tree entries_;  // the values are the fields, as append_arguments() writes them
  tree history_;
  consumer_groups groups_;
};

}  // namespace troupe::kv
