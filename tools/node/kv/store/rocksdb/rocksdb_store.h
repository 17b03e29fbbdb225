// A store in a RocksDB database (rocksdb_records.h). Reads see a change at once. The database has
// it when move_to() was called and the batch was written.
//
// Errors of the database are thrown (rocksdb_error.h). One thread at a time.
#pragma once

#include <string>

#include "tools/node/kv/store/rocksdb/rocksdb_records.h"
#include "tools/node/kv/store/rocksdb/rocksdb_writes.h"
#include "tools/node/kv/store/store.h"

namespace troupe::kv {

class rocksdb_store final : public store {
 public:
  // `known`: what the database has. It must outlive the store.
  rocksdb_store(rocksdb::DB& database, pages& collections, const state_header& known,
                uint64_t used);

  uint64_t used() const override { return used_ + collections_.used(); }
  uint64_t size() const override { return keys_; }
  uint64_t expiring() const override { return expiring_; }
  log_time next_expiry() const override { return next_expiry_; }
  void remove_expired(size_t most) override;
  std::vector<std::string> first_to_expire(size_t most) const override;
  uint64_t scan(uint64_t cursor, uint64_t count,
                absl::FunctionRef<void(std::string_view key)> visit,
                absl::FunctionRef<bool()> go_on) const override;

  using store::prefixed_sizes;

  // Bytes of memory that the waiting changes take.
  size_t changed_bytes() const { return writes_.bytes(); }
  // Whether they begin by deleting all records as a range.
  bool cleared() const { return writes_.cleared(); }
  void move_to(rocksdb::WriteBatch& batch) { writes_.move_to(batch); }

 private:
  std::optional<value> look_up(std::string_view key) override;
  void write(std::string_view key, std::string_view bytes, log_time expires,
             value_type type) override;
  size_t extend(std::string_view key, std::string_view bytes) override;
  void write_part(std::string_view key, size_t first, std::string_view part) override;
  void write_expiry(std::string_view key, log_time expires) override;
  void clear_keys() override;
  std::optional<removed> remove(std::string_view key) override;
  std::string_view load(size_t first, size_t count) override;
  std::optional<value> look_at(std::string_view key);
  void know(std::string_view key);
  std::string_view chunk_key(uint32_t number);
  void erase_chunks(uint32_t from, uint32_t to);
  void set_long(std::string_view bytes);
  void expire_at(log_time expires);
  std::string_view chunk(uint32_t number);
  void append_chunks(std::string_view bytes);

  rocksdb::DB& db_;
  rocksdb_writes writes_;
  const pages& collections_;
  uint64_t used_;  // without the pages
  uint64_t keys_;
  uint64_t expiring_;
  log_time next_expiry_;
  std::string swept_;  // no key expires before this record

  // The key that was looked up last, so that a command does not look it up twice.
  std::string at_;              // key of its head; empty: none
  std::optional<size_t> size_;  // of its value; nothing: there is none
  log_time expires_;
  value_type type_ = value_type::string;

  std::string scratch_, chunk_key_;
  std::string loaded_;  // a long value
};

}  // namespace troupe::kv
