// Vote and log in a column family of a RocksDB database, for programs that want one engine for log
// and state.
//
// The caller owns the database, and may keep a state machine in other column families and write
// there from other threads. The write-ahead log is the serial order of vote and log, and a sync
// covers all of it. rocksdb_records.h has the keys; FORMAT.md says what happens at a crash.
//
// Options that matter: `wal_recovery_mode` must be kPointInTimeRecovery (RocksDB's default), the
// only mode that opens after every power cut. It cannot tell corruption from a torn write; the mark
// beside the database can (sync_mark.h). `paranoid_checks` stays on, `unordered_write` off.
// `track_and_verify_wals_in_manifest` stays off: it raises false alarms in RocksDB 7.8.
// on_rocksdb.h has options that bound the memory.
//
// In memory here: the leader runs, and the newest batches up to a bound.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include <absl/functional/function_ref.h>
#include <absl/status/statusor.h>
#include <rocksdb/db.h>

#include "../../proto/recent_batches.h"
#include "../env/posix_env.h"
#include "../leader_runs.h"
#include "../log_storage.h"
#include "rocksdb_records.h"
#include "sync_mark.h"

namespace troupe::storage {

class rocksdb_eraser;

struct rocksdb_options {
  // The owner of the data; the column family must be empty or belong to this node.
  node_id node;
  // A random number for an empty column family; an existing one keeps its own.
  uint64_t incarnation = 0;
  sync_mode sync = sync_mode::always;
  // Bound on the newest batches that are kept in memory.
  byte_count cache = MiB(16);
  // has_room() is false when less space than this is free. The space is not reserved, because
  // RocksDB cannot do that, so another program can take it. It suffices for what is under way, for
  // flushing the memtables of on_rocksdb.h, and for their next write-ahead log.
  byte_count reserve = MiB(256);
};

class rocksdb_storage final : public log_storage {
 public:
  // Opens what `family` holds, or sets it up. Everything that the result reports is durable. `db`
  // and `family` must outlive the result; nothing else may write to `family`.
  //
  // kFailedPrecondition when the data belongs to another node; kDataLoss when something that was
  // durable is corrupt or missing; kUnimplemented when a newer Troupe wrote it; kInvalidArgument
  // when the database was opened with options that may lose durable data. The error is one line
  // that names the path.
  static absl::StatusOr<std::unique_ptr<rocksdb_storage>> open(rocksdb::DB& db,
                                                               rocksdb::ColumnFamilyHandle& family,
                                                               const rocksdb_options& options);
  ~rocksdb_storage() override;

  uint64_t incarnation() const override { return state_.owner.incarnation; }
  vote saved_vote() const override { return state_.voted; }
  bool joined() const override { return state_.joined; }
  log_tail tail() const override { return tail_; }
  log_tail purged() const override { return state_.purged; }
  std::vector<leader_run> runs() const override { return runs_.all(); }

  absl::Status save_vote(const vote& v) override;
  absl::Status append(std::span<const batch_ptr> batches) override;
  absl::Status sync() override;
  absl::Status truncate_after(log_index last) override;
  absl::Status purge(log_index last) override;
  absl::StatusOr<bool> remove_purged() override;
  absl::Status reset(const log_tail& to) override;

  absl::Status note_committed(log_index last) override;
  log_index committed() const override { return mark_->committed(); }
  absl::Status save_lease(duration lease) override;
  duration saved_lease() const override { return mark_->saved_lease(); }
  absl::Status refuse(std::string_view why) override;
  absl::Status refusal() const override { return refusal_; }

  bool has_room() const override { return free_space() > byte_count(0); }
  absl::Status make_room() override { return failure_; }
  byte_count reserve_left() const override { return free_beyond(options_.reserve.value / 2); }
  byte_count free_space() const override { return free_beyond(options_.reserve.value); }
  absl::StatusOr<std::vector<batch_ptr>> read(log_index from, byte_count most) override;

 private:
  byte_count free_beyond(uint64_t kept) const;
  rocksdb_storage(rocksdb::DB& db, rocksdb::ColumnFamilyHandle& family,
                  const rocksdb_options& options);

  absl::Status set_up();
  absl::Status recover(const std::string& state);
  std::string refusal_path() const;
  absl::Status read_refusal();
  // Removes all batches after tail(). After a power cut, the end of one write-ahead log may be
  // missing while the next one is there: neither was durable.
  absl::Status cut_off(const absl::Status& why);
  // Verifies the batches from the one that contains `from` on and gives them to `visit` in order,
  // until that returns false. kFailedPrecondition when a batch does not continue the one before it.
  absl::Status scan(log_index from, absl::FunctionRef<bool(const batch_record&)> visit) const;
  // Proves that the log has no batch that begins at `first`, where scan() found none.
  absl::Status check_absent(log_index first) const;
  // The end of a log that is cut at `last`, or before `last` if that is inside a batch.
  absl::StatusOr<log_tail> end_before(log_index last) const;

  // Adds the path to an error.
  absl::Status here(const absl::Status& what) const;

  absl::Status write(rocksdb::WriteBatch& changes);
  // Writes `changes` and the state after them atomically.
  absl::Status write_state(const state_record& next,
                           rocksdb::WriteBatch changes = rocksdb::WriteBatch());
  // Remembers the first failure: every later write returns it.
  absl::Status outcome_of(absl::Status write);
  absl::Status outcome_of(const rocksdb::Status& write);

  rocksdb::DB& db_;
  rocksdb::ColumnFamilyHandle& family_;
  const rocksdb_options options_;
  const std::string path_;  // of the database, for errors
  const std::unique_ptr<rocksdb_eraser> eraser_;
  std::unique_ptr<sync_mark> mark_;
  state_record state_;
  leader_runs runs_;
  recent_batches recent_;
  log_tail tail_;
  uint64_t number_ = 0;  // of the last write
  bool dirty_ = false;   // something was written since the last sync
  absl::Status refusal_;
  absl::Status failure_;
};

// The file name of the mark of `family`, in the directory of its database.
std::string mark_name(const std::string& family);

}  // namespace troupe::storage
