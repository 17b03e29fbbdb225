#include "storage/rocksdb/on_rocksdb.h"

#include <algorithm>
#include <random>
#include <utility>

#include <absl/strings/str_cat.h>
#include <rocksdb/db.h>
#include <rocksdb/table.h>

#include "storage/engine_check.h"
#include "storage/rocksdb/rocksdb_format.h"
#include "storage/rocksdb/rocksdb_open.h"
#include "storage/rocksdb/rocksdb_status.h"
#include "storage/rocksdb/rocksdb_storage.h"
#include "storage/try.h"

namespace troupe::storage {
namespace {

// Destroyed from the last member to the first.
struct on_rocksdb {
  std::unique_ptr<env> files;
  std::unique_ptr<dir_lock> lock;
  std::unique_ptr<rocksdb::DB> db;
  std::unique_ptr<rocksdb_storage> engine;
};

// Creates a database only where there was none. If its file CURRENT were lost, RocksDB would create
// a new database and remove the old files.
absl::StatusOr<std::unique_ptr<rocksdb::DB>> open_database(env& files, const std::string& path) {
  TROUPE_TRY_LET(const auto names, files.list(path));
  const bool used = std::ranges::count(names, mark_name(rocksdb::kDefaultColumnFamilyName)) != 0;
  if (used && std::ranges::count(names, "CURRENT") == 0)
    return absl::DataLossError(absl::StrCat(path, "/CURRENT: it is missing"));
  auto o = options_for_a_log();
  o.create_if_missing = !used;
  std::unique_ptr<rocksdb::DB> db;
  TROUPE_TRY(status_of(open_rocksdb_database(o, path, db), path));
  return db;
}

}  // namespace

rocksdb::Options options_for_a_log() {
  auto o = common_rocksdb_options();
  o.write_buffer_size = 32 << 20;
  o.max_write_buffer_number = 2;
  o.level0_file_num_compaction_trigger = 2;
  rocksdb::BlockBasedTableOptions table;
  table.no_block_cache = true;
  table.block_size = 64 << 10;
  pin_rocksdb_format(o, table, rocksdb_compression::none);
  o.wal_recovery_mode = rocksdb::WALRecoveryMode::kPointInTimeRecovery;
  return o;
}

absl::StatusOr<std::shared_ptr<log_storage>> open_on_rocksdb(const std::string& dir, node_id node,
                                                             sync_mode sync) {
  auto d = std::make_shared<on_rocksdb>();
  d->files = make_posix_env(sync);
  TROUPE_TRY(d->files->create_dirs(dir));
  TROUPE_TRY_LET(d->lock, d->files->lock_dir(dir));
  TROUPE_TRY(check_engine(*d->files, dir, engine::rocksdb));
  const std::string path = absl::StrCat(dir, "/", rocksdb_dir_name);
  TROUPE_TRY(d->files->create_dirs(path));
  TROUPE_TRY_LET(d->db, open_database(*d->files, path));
  rocksdb_options o;
  o.node = node;
  o.incarnation = std::random_device{}() | uint64_t{std::random_device{}()} << 32;
  o.sync = sync;
  TROUPE_TRY_LET(d->engine, rocksdb_storage::open(*d->db, *d->db->DefaultColumnFamily(), o));
  return std::shared_ptr<log_storage>(d, d->engine.get());
}

}  // namespace troupe::storage
