// The pages of collections in a RocksDB database (rocksdb_records.h).
//
// A command may add more pages than should wait in memory. No page of the last commit refers to
// them, so they can be written before the next one, and remove_uncommitted() finds them by their
// numbers after a crash.
//
// Errors of the database are thrown (rocksdb_error.h). One thread at a time.
#pragma once

#include <array>

#include "tools/node/kv/store/rocksdb/rocksdb_writes.h"
#include "tools/node/kv/store/store.h"

namespace troupe::kv {

class rocksdb_pages final : public pages {
 public:
  rocksdb_pages(rocksdb::DB& database, uint64_t used);

  // What a page counts for in used().
  static uint64_t cost_of(size_t bytes) { return sizeof(page_id) + bytes + store::overhead; }

  std::optional<std::string_view> find(page_id id) override;
  void write(page_id id, std::string_view bytes) override;
  void remove(page_id id) override;
  void clear() override;
  uint64_t used() const override { return used_; }

  // Before any other call.
  void remove_uncommitted();
  // Not while the node may return to a release that lacks remove_uncommitted().
  void allow_early_writes(bool allowed) { writes_early_ = allowed; }

  // As for the store.
  size_t changed_bytes() const { return writes_.bytes() + new_writes_.bytes(); }
  bool cleared() const { return writes_.cleared(); }
  void move_to(rocksdb::WriteBatch& batch);

 private:
  // A page is mostly written soon after it was read, and need not be read again for its size.
  struct known_cost {
    page_id id{UINT64_MAX};
    uint64_t cost = 0;  // 0: there is no such page
  };

  void on_missing(page_id id) override;
  known_cost& slot_of(page_id id) { return known_[static_cast<uint64_t>(id) % known_.size()]; }
  void set_cost(page_id id, uint64_t cost);
  rocksdb_writes& writes_of(page_id id) { return id > last_committed_ ? new_writes_ : writes_; }
  void write_new_pages();

  rocksdb::DB& db_;
  rocksdb_writes writes_, new_writes_;  // up to last_committed_, and above
  page_id last_committed_{UINT64_MAX};
  bool writes_early_ = false;
  bool has_written_early_ = false;  // since the last commit
  uint64_t used_;
  std::array<known_cost, 1024> known_;
};

}  // namespace troupe::kv
