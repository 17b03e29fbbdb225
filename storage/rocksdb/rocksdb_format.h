// The format in which RocksDB writes logs and state machines: that of RocksDB 7.8.
//
// RocksDB's defaults change with its versions, but snapshots carry its files to nodes with an older
// version, and a node may return to one. FORMAT.md lists what is pinned.
#pragma once

#include <rocksdb/options.h>
#include <rocksdb/table.h>

namespace troupe::storage {

enum class rocksdb_compression { none, lz4 };

// Sets the options that decide which versions can read the files, and makes `table` the options of
// the tables. A filter policy in `table` must be a Bloom filter.
void pin_rocksdb_format(rocksdb::Options& options, rocksdb::BlockBasedTableOptions table,
                        rocksdb_compression compression);

}  // namespace troupe::storage
