// A RocksDB database on a memory_env that can be reopened. For tests.
#pragma once

#include <memory>
#include <stdexcept>
#include <utility>
#include <vector>

#include <rocksdb/db.h>

#include "storage/rocksdb/on_rocksdb.h"
#include "storage/rocksdb/rocksdb_on_env.h"
#include "storage/rocksdb/rocksdb_open.h"
#include "storage/rocksdb/rocksdb_status.h"
#include "storage/rocksdb/rocksdb_storage.h"

namespace troupe::storage {

class rocksdb_on_memory {
 public:
  static constexpr char dir[] = "database";

  rocksdb_on_memory() : env_(make_rocksdb_env(files_, &capacity_)) {}

  memory_env& files() { return files_; }
  const memory_env& files() const { return files_; }
  void set_capacity(uint64_t bytes) {
    capacity_ = bytes;
    files_.set_capacity(bytes);
  }

  // Opens the database with its storage. What an earlier call returned must be gone. The options
  // may be changed before.
  absl::StatusOr<std::shared_ptr<log_storage>> open() {
    auto o = std::make_shared<opened>();
    auto db = open_database();
    if (!db.ok()) return db.status();
    o->db = *std::move(db);
    auto engine = rocksdb_storage::open(*o->db, *o->db->DefaultColumnFamily(), storage);
    if (!engine.ok()) return engine.status();
    o->engine = *std::move(engine);
    return std::shared_ptr<log_storage>(o, o->engine.get());
  }
  // Opens only the database.
  absl::StatusOr<std::unique_ptr<rocksdb::DB>> open_database() {
    auto with = database;
    with.env = env_.get();
    std::unique_ptr<rocksdb::DB> db;
    const auto s = open_rocksdb_database(with, dir, db);
    if (!s.ok()) return status_of(s, dir);
    return db;
  }
  // The same with several column families, whose handles the caller destroys.
  auto open_families(const std::vector<std::string>& names) {
    auto with = database;
    with.env = env_.get();
    std::vector<rocksdb::ColumnFamilyDescriptor> wanted;
    for (const auto& name : names) wanted.emplace_back(name, with);
    std::vector<rocksdb::ColumnFamilyHandle*> families;
    rocksdb::DB* db = nullptr;
    const auto s = rocksdb::DB::Open(with, dir, wanted, &families, &db);
    if (!s.ok()) throw std::runtime_error(s.ToString());
    return std::pair(std::unique_ptr<rocksdb::DB>(db), families);
  }

  rocksdb::Options database = quiet_options();
  rocksdb_options storage = {node_id(1), 4711, sync_mode::always, KiB(2), KiB(0)};

 private:
  struct opened {
    std::unique_ptr<rocksdb::DB> db;
    std::unique_ptr<rocksdb_storage> engine;
  };

  // Memtables of some 16 KiB, so that a test fills several.
  static rocksdb::Options quiet_options() {
    auto o = options_for_a_log();
    o.create_if_missing = true;
    o.write_buffer_size = 64 << 10;  // the minimum
    o.db_write_buffer_size = 16 << 10;
    o.max_file_opening_threads = 1;
    return o;
  }

  memory_env files_;
  uint64_t capacity_ = UINT64_MAX;
  const std::unique_ptr<rocksdb::Env> env_;
};

}  // namespace troupe::storage
