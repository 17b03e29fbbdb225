// Opens a database so that it behaves and fails alike on every version of RocksDB.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include <rocksdb/db.h>
#include <rocksdb/file_system.h>
#include <rocksdb/options.h>

namespace troupe::storage {

// The options from which every database starts. Its files are private, its first error ends all
// writing, and its messages go to the process's log.
rocksdb::Options common_rocksdb_options();

// As rocksdb::DB::Open, but a full disk is always NoSpace. A format that this RocksDB cannot read
// is NotSupported, with what to do; RocksDB itself reports most of those as corruption.
rocksdb::Status open_rocksdb_database(rocksdb::Options options, const std::string& path,
                                      std::unique_ptr<rocksdb::DB>& db);

// The free space of the volume that has `dir`, or UINT64_MAX if that is unknown.
uint64_t free_bytes_at(rocksdb::FileSystem& files, const std::string& dir);

}  // namespace troupe::storage
