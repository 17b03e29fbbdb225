// Changes to the records of a database that were not written yet. Reads see them.
//
// Commands that are applied together often change the same few keys, and all their changes become
// one write of the database. (RocksDB's WriteBatchWithIndex cannot remove a range.)
//
// Errors of the database are thrown (rocksdb_error.h). One thread at a time.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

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

  // Calls `visit(key, record)` for each record between two keys, in order, until it returns false.
  void walk(std::string_view begin, std::string_view end,
            absl::FunctionRef<bool(std::string_view key, std::string_view record)> visit) const;

  // Whether all records of the database will be erased as a range.
  bool cleared() const { return cleared_; }
  bool empty() const { return changes_.empty() && !cleared_; }
  // About how much memory the changes take.
  size_t bytes() const { return bytes_; }
  // Moves all changes to `batch`.
  void move_to(rocksdb::WriteBatch& batch);

 private:
  using change = std::optional<std::string>;  // nothing: the record is erased
  using sorted_changes = std::vector<std::pair<std::string_view, const change*>>;
  struct hash {
    using is_transparent = void;
    size_t operator()(std::string_view key) const { return absl::Hash<std::string_view>()(key); }
  };

  change& at(std::string_view key);
  sorted_changes in_order(std::string_view begin, std::string_view end) const;
  bool erase_few();

  rocksdb::DB& db_;
  const std::string begin_;
  const std::string end_;
  bool cleared_ = false;  // no record in the database counts any more
  absl::flat_hash_map<std::string, change, hash, std::equal_to<>> changes_;
  size_t bytes_ = 0;
  rocksdb::PinnableSlice found_;
};

}  // namespace troupe::kv
