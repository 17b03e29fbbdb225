#include "tools/node/kv/store/rocksdb/rocksdb_clear.h"

#include "rocksdb/convenience.h"
#include "rocksdb/experimental.h"

namespace troupe::kv {
namespace {

rocksdb::Status let_tables_merge(rocksdb::DB& database, bool allowed) {
  return database.SetOptions({{"disable_auto_compactions", allowed ? "false" : "true"}});
}

}  // namespace

// RocksDB removes whole tables on all levels but the first, whatever is in them. New records stay
// on the first level as long as no tables are merged.
rocksdb::Status write_and_remove(rocksdb::DB& database, const rocksdb::WriteOptions& how,
                                 rocksdb::WriteBatch& batch, std::string_view begin,
                                 std::string_view end) {
  const rocksdb::Slice first(begin), stop(end);
  auto* const family = database.DefaultColumnFamily();
  auto s = let_tables_merge(database, false);
  if (s.ok()) s = database.Write(how, &batch);
  if (s.ok()) s = database.Flush(rocksdb::FlushOptions());
  if (s.ok()) s = rocksdb::DeleteFilesInRange(&database, family, &first, &stop, false);
  if (s.ok()) s = let_tables_merge(database, true);
  if (s.ok()) s = rocksdb::experimental::SuggestCompactRange(&database, family, &first, &stop);
  return s;
}

}  // namespace troupe::kv
