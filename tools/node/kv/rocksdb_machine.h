// The replicated key-value store with its state in RocksDB, for states that are larger than memory.
// It answers every command with the same bytes as the machine in memory (engine.h).
//
//   <dir>/state        the database
//   <dir>/checkpoint   the files of a snapshot, while it is read
//   <dir>/incoming     a snapshot that is being loaded
//   <dir>/old          the state that a snapshot replaced, until it is removed
//   <dir>/damaged      an empty mark: the state was found to be corrupt while it was in use
//
// After a crash the state is an earlier one, and the node applies the log from there again. A state
// that belongs to another log, or that is corrupt, is deleted. The node then makes a new one from
// its snapshot and log. A state or snapshot in a newer format of RocksDB is kUnimplemented.
//
// One thread at a time. Errors of the disk are thrown (rocksdb_error.h), and end the node.
#pragma once

#include <exception>
#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "actors/session_storage.h"
#include "rocksdb/options.h"
#include "tools/node/kv/engine/engine.h"
#include "tools/node/kv/store/rocksdb/rocksdb_state.h"

namespace troupe::kv {

// Memory that a database may take, in bytes. The table blocks that are being read, and a copy of
// the changes while they are committed, come on top.
struct database_memory {
  size_t cache = 64 << 20;         // blocks, indices and filters of its tables
  size_t write_buffer = 16 << 20;  // there are two, and as many bytes of changes wait for them
};
// How many files a database has open at most, apart from a few for its own log.
inline constexpr int machine_files = 256;
// What the log must leave free on the disk, so that a database can write and merge its tables.
inline constexpr byte_count machine_room = MiB(128);
rocksdb::Options options_for_a_machine(const database_memory& memory = {});

struct rocksdb_machine_options {
  std::string dir;           // for it alone; made when it is missing
  uint64_t incarnation = 0;  // of the node's log: log_storage::incarnation
  rocksdb::Options database = options_for_a_machine();
  std::shared_ptr<invitations> gateway;  // these as for the machine in memory
  std::shared_ptr<memory_gauge> gauge;
  services with;
};

class rocksdb_machine final : public troupe::machine, public session_storage {
 public:
  // Errors are those of the disk, which neither snapshot nor log can repair.
  static absl::StatusOr<std::unique_ptr<rocksdb_machine>> open(rocksdb_machine_options options);
  // Commits the changes that wait, so that the next start has nothing to apply.
  ~rocksdb_machine() override;

  void apply(log_index first, frames_view batch, frames& results) override;
  void query(std::string_view question, frames& results) override;
  void evaluate(moment now, frames_view commands, frames& replacements) override;
  // Makes a checkpoint: writes what is in memory, and links the files. Returns null, with a line in
  // the log, when the disk has no space for that.
  std::unique_ptr<snapshot_source> begin_snapshot() override;
  // Takes both forms of snapshots: those of this machine and those of the one in memory.
  absl::Status restore(snapshot_source& from) override { return restore_with(from, {}); }
  std::unique_ptr<digest_source> begin_digest() override;
  log_index applied() const override { return state_->applied(); }
  void skip(log_index last) override;
  void begin_new_cluster(log_index last) override;
  void set_time(log_time now) override;
  log_time time_of_state() const override { return state_->data().time(); }
  log_time due() const override { return engine_->due(); }
  void set_clock(log_time now) override { engine_->set_clock(now); }
  // Replies may differ between the two stores and between releases. The digest does not.
  std::optional<uint64_t> take_checksum() override { return 0; }
  std::optional<operations> operation_counts() const override { return engine_->counts(); }
  version_range supported_versions() const override { return kv_versions; }
  machine_version oldest_served_version() const override { return oldest_served_kv_version; }
  void set_version(machine_version now) override;
  bool blocks() const override { return true; }
  absl::StatusOr<bool> remove_erased() override;
  records load_records() override { return std::exchange(state_->runs(), {}); }
  void store_record(const std::string& key, std::string value) override {
    between_entries_ = false;
    state_->store_run(key, std::move(value));
  }
  absl::Status restore_with(snapshot_source& from, const records& all) override;
  // Deletes the whole state, for a log that no longer has the entries that were applied.
  absl::Status start_anew();

  store& data() { return state_->data(); }
  const engine_state& rest() const { return state_->rest(); }
  const sessions& known_sessions() const { return state_->rest().known; }
  const lines& waiting() const { return state_->rest().waiting; }

 private:
  explicit rocksdb_machine(rocksdb_machine_options options);

  std::string path(const char* name) const { return options_.dir + "/" + name; }
  absl::Status tidy_up();
  absl::Status remove_damaged();
  absl::Status remove_state();
  absl::Status open_state();
  absl::Status use_state(std::unique_ptr<rocksdb_state> opened);
  template <class Call>
  void watch_for_damage(Call call);
  template <class Call>
  void change(Call call);
  void reach(log_index last, size_t bytes);
  void commit();
  void note_damage(const std::string& why);
  uint64_t room() const;
  absl::Status fit_to_disk();
  absl::Status receive(snapshot_source& from, const records& all);
  absl::Status swap();

  const rocksdb_machine_options options_;
  rocksdb::FileSystem& files_;
  std::unique_ptr<rocksdb_state> state_;
  std::unique_ptr<engine> engine_;  // over state_
  machine_version version_;
  bool merges_early_ = false;     // the database of state_ does
  bool between_entries_ = false;  // state_ has the changes up to its applied(), and no others
  std::exception_ptr failure_;    // of a change, which state_ has in part
  std::string damage_;            // why the state is deleted at the next start
};

}  // namespace troupe::kv
