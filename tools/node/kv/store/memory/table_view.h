// The content of a table when this view was made, read piece by piece while the table changes.
//
// Nothing is copied at the start. The view walks the table in the order of hashes. When an entry
// changes that the walk has not reached yet, the view keeps the old one, and gives it before the
// walk goes on. So each entry is read once, in no particular order, and the view takes memory only
// for what changes between two reads. (A persistent structure would make each command slower,
// snapshot or not.)
//
// There is at most one view of a table at a time, and either may end before the other. One thread
// at a time.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "tools/node/kv/store/memory/packing.h"
#include "tools/node/kv/store/memory/table.h"

namespace troupe::kv {

class table_view {
 public:
  explicit table_view(table& of);
  ~table_view();
  table_view(const table_view&) = delete;
  table_view& operator=(const table_view&) = delete;

  // Passes entries to `visit(key, value, expires, type)` until `go_on()` returns false. Returns
  // false when all entries were passed.
  template <class Visit, class GoOn>
  bool read(Visit&& visit, GoOn&& go_on) {
    const auto pass = [&](const record& r) {
      visit(r.key(), r.is_packed ? unpack_sorted_set(r.value(), unpacked_) : r.value(), r.expires(),
            value_type(r.type));
    };
    while (!kept_.empty()) {
      const auto one = std::move(kept_.back());
      kept_.pop_back();
      kept_bytes_ -= one->key().size() + one->value().size();
      pass(*one);
      if (!go_on()) return true;
    }
    for (; cursor_ < table::hash_limit; next_bucket()) {
      for (record* e = bucket(); e != nullptr; e = e->next) {
        if (needs(*e)) pass(*e);
        if (e->view != 0) e->view = 0;
      }
      if (!go_on()) return next_bucket(), true;
    }
    return false;
  }
  // Bytes of the old entries that are kept and were not read yet.
  size_t kept_bytes() const { return kept_bytes_; }
  // Whether the table was cleared, so that only this view has its entries.
  bool took_over() const { return table_ == nullptr; }

 private:
  friend class memory_pages;
  friend class table;

  // Whether the walk still has to read this entry.
  bool needs(const record& e) const { return e.hash >= cursor_ && e.view != number_; }
  void keep(record::owner old);
  // Takes all entries from a table that is about to be cleared.
  void take_over();
  const table::buckets& walked() const { return table_ != nullptr ? table_->buckets_ : taken_; }
  record* bucket() const { return walked()[cursor_ >> (48 - bits())]; }
  int bits() const { return table_ != nullptr ? table_->bits_ : taken_bits_; }
  void next_bucket();

  table* table_;  // null: it was cleared, and its entries are in taken_
  table::buckets taken_;
  int taken_bits_ = 0;
  uint16_t number_;
  uint64_t cursor_ = 0;  // all entries below this hash were read
  std::vector<record::owner> kept_;
  size_t kept_bytes_ = 0;
  std::string unpacked_;
};

}  // namespace troupe::kv
