// Compacts a whole database, on a thread of its own, when its erased records cost more than that.
//
// RocksDB compacts when its files grow, and a tombstone is small. So an erased record would keep
// its space, and each scan would pass over it. RocksDB's own remedy compacts for each file of
// tombstones, and so copies a large table many times while it is purged.
#pragma once

#include <atomic>
#include <cstdint>
#include <future>

#include <rocksdb/db.h>

namespace troupe::entity_detail {

class tombstone_compactor {
 public:
  // `db` must outlive it.
  explicit tombstone_compactor(rocksdb::DB& db) : db_(db) {}
  ~tombstone_compactor();

  void on_written(uint64_t tombstones) { add_cost(tombstones * cost_of_erasure); }
  void on_skipped(uint64_t tombstones) { add_cost(tombstones); }

 private:
  static constexpr uint64_t cost_of_erasure = 16;  // a scan's step over a tombstone costs 1

  void add_cost(uint64_t cost);
  bool is_due() const;
  void compact_while_due();

  rocksdb::DB& db_;
  std::atomic<uint64_t> cost_ = 0;  // since the last compaction began
  std::future<void> running_;
};

}  // namespace troupe::entity_detail
