// Opens a database with the same errors on every version of RocksDB.
#pragma once

#include <memory>
#include <string>

#include <rocksdb/db.h>

namespace troupe::storage {

// As rocksdb::DB::Open, but a full disk is always NoSpace. A format that this RocksDB cannot read
// is NotSupported, with what to do; RocksDB itself reports most of those as corruption.
rocksdb::Status open_rocksdb_database(rocksdb::Options options, const std::string& path,
                                      std::unique_ptr<rocksdb::DB>& db);

}  // namespace troupe::storage
