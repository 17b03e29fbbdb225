#include "storage/rocksdb/rocksdb_format.h"

namespace troupe::storage {
namespace {

// A template, because only some versions of RocksDB have these options.
void disable_later_features(auto& options, auto& table) {
  if constexpr (requires { options.track_and_verify_wals; }) options.track_and_verify_wals = false;
  if constexpr (requires { options.write_identity_file; }) options.write_identity_file = true;
  if constexpr (requires { table.separate_key_value_in_data_block; })
    table.separate_key_value_in_data_block = false;
  if constexpr (requires { table.uniform_cv_threshold; }) table.uniform_cv_threshold = -1;
}

}  // namespace

void pin_rocksdb_format(rocksdb::Options& options, rocksdb::BlockBasedTableOptions table,
                        rocksdb_compression compression) {
  table.format_version = 5;  // also selects the format of Bloom filters
  table.checksum = rocksdb::kXXH3;
  options.compression =
      compression == rocksdb_compression::lz4 ? rocksdb::kLZ4Compression : rocksdb::kNoCompression;
  options.bottommost_compression = rocksdb::kDisableCompressionOption;
  options.enable_blob_files = false;
  options.wal_compression = rocksdb::kNoCompression;
  options.recycle_log_file_num = 0;
  options.track_and_verify_wals_in_manifest = false;
  options.write_dbid_to_manifest = false;
  disable_later_features(options, table);
  options.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
}

}  // namespace troupe::storage
