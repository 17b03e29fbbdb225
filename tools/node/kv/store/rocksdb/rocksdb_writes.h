// Changes to the records of a database that were not written yet. Reads see them.
//
// A change costs a lookup in a hash table, and the database gets only the last one of each record.
// (RocksDB's WriteBatchWithIndex keeps them all in a skip list, and cannot remove a range.)
//
// Errors of the database are thrown (rocksdb_error.h). One thread at a time.
#pragma once

#include <memory_resource>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/container/btree_set.h"
#include "absl/container/flat_hash_map.h"
#include "absl/functional/function_ref.h"
#include "rocksdb/db.h"
#include "rocksdb/write_batch.h"

namespace troupe::kv {

class rocksdb_writes {
 public:
  // Covers the records between two keys of `database`, which must outlive this object.
  rocksdb_writes(rocksdb::DB& database, std::string_view begin, std::string_view end)
      : db_(database), begin_(begin), end_(end) {}

  // Valid until the next call.
  std::optional<std::string_view> get(std::string_view key);
  // `prefix` and `rest` become the record.
  void put(std::string_view key, std::string_view prefix, std::string_view rest = {});
  // Appends to the record. One that does not exist counts as empty.
  void append(std::string_view key, std::string_view bytes);
  void erase(std::string_view key);
  // Erases all records: one by one where there are few, else as a range, which takes no time.
  void clear();

  // Forgets the changes, but for an earlier clear() as a range.
  void drop_changes();

  // Calls `visit(key, record)` for each record between two keys, in order, until it returns false.
  void walk(std::string_view begin, std::string_view end,
            absl::FunctionRef<bool(std::string_view key, std::string_view record)> visit) const;

  // Whether all records of the database will be erased as a range.
  bool cleared() const { return cleared_; }
  // About how much memory the changes take.
  size_t bytes() const { return bytes_; }
  // Moves all changes to `batch`.
  void move_to(rocksdb::WriteBatch& batch);

 private:
  using change = std::optional<std::string>;  // nothing: the record is erased

  change& at(std::string_view key);
  std::string& record_at(std::string_view key);
  bool erase_few();

  rocksdb::DB& db_;
  const std::string begin_;
  const std::string end_;
  bool cleared_ = false;                      // no record in the database counts any more
  std::pmr::monotonic_buffer_resource keys_;  // the bytes of the keys below
  absl::flat_hash_map<std::string_view, change> changes_;
  // Each key is in one of these. Most loads never walk, so only a walk moves keys into order.
  mutable absl::btree_set<std::string_view> ordered_;
  mutable std::vector<std::string_view> unordered_;
  size_t bytes_ = 0;
  rocksdb::PinnableSlice found_;
};

}  // namespace troupe::kv
