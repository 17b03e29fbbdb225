// Reads records of a database, and leaves none out silently.
//
// The iterators of RocksDB 7.8 lose read errors at two places: where they step from one table into
// the next, and where they skip what a range deletion covers. They go on as if the rest of that
// level were empty, and report no error. Iterators that ignore range deletions have neither place.
#pragma once

#include <string>
#include <string_view>

#include <absl/functional/function_ref.h>
#include <absl/status/statusor.h>
#include <rocksdb/db.h>
#include <rocksdb/options.h>

#include "storage/rocksdb/rocksdb_status.h"

namespace troupe::storage {

// Empty if there is no such record.
inline absl::StatusOr<std::string> read_record(rocksdb::DB& database, std::string_view key) {
  std::string record;
  const auto found = database.Get({}, key, &record);
  if (!found.ok() && !found.IsNotFound()) return status_of(found, database.GetName());
  return record;
}

// For iterators that report every read error. They also return the records that a range deletion
// covers.
inline rocksdb::ReadOptions strict_reads() {
  rocksdb::ReadOptions o;
  o.ignore_range_deletions = true;
  return o;
}

// Calls `visit(key, record)` for each record between two keys, in order, until it returns false.
// The result is OK only if no record was left out before the last one that was visited. `begin` and
// `end` must stay as they are meanwhile.
rocksdb::Status walk(rocksdb::DB& database, std::string_view begin, std::string_view end,
                     absl::FunctionRef<bool(std::string_view key, std::string_view record)> visit,
                     const rocksdb::Snapshot* as_of = nullptr);

}  // namespace troupe::storage
