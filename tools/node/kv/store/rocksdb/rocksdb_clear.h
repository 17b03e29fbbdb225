// Deletes all records between two keys of a database at once, and gives their disk space back.
#pragma once

#include <string_view>

#include "rocksdb/db.h"
#include "rocksdb/write_batch.h"

namespace troupe::kv {

// Writes `batch`, which begins by deleting the range from `begin` to `end` and may put new records
// there. Then removes the tables in which all is deleted; RocksDB merges the few others soon. If it
// had to merge them all, they would take disk space, and the time of walks, for long.
//
// The batch is durable then. Nothing else may write to the database or compact it meanwhile.
rocksdb::Status write_and_remove(rocksdb::DB& database, const rocksdb::WriteOptions& how,
                                 rocksdb::WriteBatch& batch, std::string_view begin,
                                 std::string_view end);

}  // namespace troupe::kv
