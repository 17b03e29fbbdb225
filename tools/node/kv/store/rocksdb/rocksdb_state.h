// The state of a key-value machine in one database: keys, sessions, the clients that wait, and the
// last log entry in them.
//
// The node's own log is durable, so changes wait in memory until a commit is due, and a commit is
// one write without RocksDB's write-ahead log. After a crash the database is as an earlier commit
// left it. flush() makes the last commit durable.
//
// Sessions and clients are also kept in memory, since their size is bounded.
//
// One thread at a time.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "rocksdb/db.h"
#include "rocksdb/options.h"
#include "storage/rocksdb/rocksdb_eraser.h"
#include "tools/node/kv/engine/state.h"
#include "tools/node/kv/store/rocksdb/rocksdb_pages.h"
#include "tools/node/kv/store/rocksdb/rocksdb_records.h"
#include "tools/node/kv/store/rocksdb/rocksdb_store.h"

namespace troupe::kv {

class rocksdb_state {
 public:
  // Opens the database at `path`, or creates an empty one if the options say so. kDataLoss where it
  // is corrupt or not the state of a machine, kUnimplemented where a newer RocksDB wrote it; other
  // errors are those of the disk.
  static absl::StatusOr<std::unique_ptr<rocksdb_state>> open(const rocksdb::Options& options,
                                                             const std::string& path);

  rocksdb_store& data() { return data_; }
  rocksdb_pages& collections() { return pages_; }
  // Bytes of memory that the changes since the last commit take.
  size_t changed_bytes() const;
  engine_state& rest() { return rest_; }
  // The records of session_storage as the database was opened, and changes for the next commit.
  std::map<std::string, std::string>& runs() { return runs_; }
  void store_run(const std::string& key, std::string value) {
    run_bytes_ += key.size() + value.size();
    changed_runs_[key] = std::move(value);
  }
  // As of the last commit() or reach().
  log_index applied() const { return header_.applied; }
  uint64_t incarnation() const { return header_.incarnation; }
  // Takes effect with the next commit.
  void set_incarnation(uint64_t of_log) { header_.incarnation = of_log; }
  rocksdb::DB& database() { return *db_; }
  storage::rocksdb_eraser& eraser() { return eraser_; }
  // How many commits have deleted all keys.
  uint64_t clears() const { return clears_; }

  // Writes all changes since the last commit at once. Commits and reads throw the errors of
  // rocksdb_error.h.
  void commit(log_index applied);
  // The changes are those of the log up to `applied`, which is `bytes` longer than at the last
  // call. Commits them and begins a flush when they take more memory than a write buffer.
  void reach(log_index applied, size_t bytes);
  // Whether the database has what was reached last.
  bool is_committed() const { return committed_; }
  absl::Status flush();

 private:
  rocksdb_state(std::unique_ptr<rocksdb::DB> db, const state_header& header,
                const state_sizes& sizes);
  absl::Status load_pages();
  absl::Status load_sessions();
  absl::Status load_runs();
  absl::Status load_places();
  absl::Status load_watches_and_quotas();
  absl::Status load_channels();
  absl::Status load_spaces();
  void write_rest(rocksdb::WriteBatch& batch);
  bool has_shrunk();

  const std::unique_ptr<rocksdb::DB> db_;
  storage::rocksdb_eraser eraser_{*db_, *db_->DefaultColumnFamily()};
  const size_t write_buffer_;
  state_header header_;
  rocksdb_pages pages_;
  rocksdb_store data_;
  std::vector<std::string> forgotten_;  // sessions, since the last commit
  uint64_t written_uses_ = 0;           // sessions up to this use are in the database
  std::set<uint64_t> moved_;            // clients whose places have changed since the last commit
  std::set<uint64_t> rewatched_;        // the same for watched keys
  std::map<std::string, std::string> runs_, changed_runs_;
  size_t run_bytes_ = 0;  // of all stored since the last commit
  std::string written_quotas_;
  std::string written_spaces_;
  std::set<std::string> resubscribed_;
  engine_state rest_;
  bool committed_ = true;
  uint64_t clears_ = 0;
  uint64_t unflushed_ = 0;  // bytes of the log since reach() last began a flush
  uint64_t most_keys_ = 0;  // since the database last shrank
};

}  // namespace troupe::kv
