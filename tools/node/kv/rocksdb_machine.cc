#include "tools/node/kv/rocksdb_machine.h"

#include <algorithm>
#include <utility>

#include "proto/trace.h"
#include "rocksdb/cache.h"
#include "rocksdb/env.h"
#include "rocksdb/filter_policy.h"
#include "rocksdb/table.h"
#include "rocksdb/utilities/table_properties_collectors.h"
#include "storage/rocksdb/rocksdb_format.h"
#include "storage/rocksdb/rocksdb_open.h"
#include "storage/try.h"
#include "tools/node/kv/snapshot/snapshot.h"
#include "tools/node/kv/store/rocksdb/rocksdb_digest.h"
#include "tools/node/kv/store/rocksdb/rocksdb_error.h"
#include "tools/node/kv/store/rocksdb/rocksdb_files.h"
#include "tools/node/kv/store/rocksdb/rocksdb_snapshot.h"

namespace troupe::kv {
namespace {

// A long batch, or a snapshot that is loaded, adds about this much to the changes that wait.
constexpr size_t most_changes = 4 << 20;

uint64_t size_of_tables(rocksdb::DB& database) {
  uint64_t bytes = 0;
  database.GetIntProperty(rocksdb::DB::Properties::kLiveSstFilesSize, &bytes);
  return bytes;
}

// What a snapshot leaves free for merges.
uint64_t space_for_merges(const rocksdb::Options& o) { return 4 * o.write_buffer_size; }

}  // namespace

rocksdb::Options options_for_a_machine(const database_memory& memory) {
  auto o = storage::common_rocksdb_options();
  storage::rocksdb_eraser::erase_keys_too(o);
  o.write_buffer_size = memory.write_buffer;
  o.max_write_buffer_number = 2;
  o.level_compaction_dynamic_level_bytes = true;
  o.max_open_files = machine_files;
  o.bytes_per_sync = 1 << 20;
  o.allow_fallocate = false;  // a small table would take the room of a full one
  // Walks pass all records of deleted keys, so a table with many of them in a row is merged soon.
  o.table_properties_collector_factories = {rocksdb::NewCompactOnDeletionCollectorFactory(
      /*sliding_window_size=*/8192, /*deletion_trigger=*/4096)};
  // Most lookups are for keys that do not exist, or are in a table.
  o.memtable_whole_key_filtering = true;
  o.memtable_prefix_bloom_size_ratio = 0.02;
  // Snapshots are read from tables, which must be what was written.
  o.file_checksum_gen_factory = rocksdb::GetFileChecksumGenCrc32cFactory();
  rocksdb::BlockBasedTableOptions table;
  table.block_cache = rocksdb::NewLRUCache(memory.cache);
  table.filter_policy.reset(rocksdb::NewBloomFilterPolicy(10));
  // Indices and filters are in the cache only, so that any number of tables takes no more memory.
  table.index_type = rocksdb::BlockBasedTableOptions::kTwoLevelIndexSearch;
  table.partition_filters = true;
  table.cache_index_and_filter_blocks = true;
  table.pin_l0_filter_and_index_blocks_in_cache = true;
  table.data_block_index_type = rocksdb::BlockBasedTableOptions::kDataBlockBinaryAndHash;
  storage::pin_rocksdb_format(o, table, storage::rocksdb_compression::lz4);
  return o;
}

// -- opening --------------------------------------------------------------------------------------

rocksdb_machine::rocksdb_machine(rocksdb_machine_options options)
    : options_(std::move(options)), files_(*options_.database.env->GetFileSystem()) {}

// RocksDB would close without waiting for a flush that has not begun yet.
rocksdb_machine::~rocksdb_machine() {
  if (!state_) return;
  try {
    if (between_entries_) commit();
    check(state_->database().Flush({}), path("state"));
  } catch (const std::exception& e) {
    TROUPE_EVENT(warn) << "the next start applies more of the log: " << e.what();
  }
}

absl::StatusOr<std::unique_ptr<rocksdb_machine>> rocksdb_machine::open(
    rocksdb_machine_options options) {
  auto opened = std::unique_ptr<rocksdb_machine>(new rocksdb_machine(std::move(options)));
  TROUPE_TRY(opened->tidy_up());
  TROUPE_TRY(opened->open_state());
  return opened;
}

// Clears away what a crash left. If the old state was moved away, the incoming one is complete.
absl::Status rocksdb_machine::tidy_up() {
  TROUPE_TRY(make_dir(files_, options_.dir));
  TROUPE_TRY(remove_damaged());
  TROUPE_TRY_LET(const bool has_state, exists(files_, path("state")));
  TROUPE_TRY_LET(const bool has_old, exists(files_, path("old")));
  TROUPE_TRY_LET(const bool has_incoming, exists(files_, path("incoming")));
  if (!has_state && has_old && has_incoming)
    TROUPE_TRY(rename(files_, path("incoming"), path("state")));
  TROUPE_TRY(sync_dir(files_, options_.dir));
  for (const auto* left : {"checkpoint", "checkpoint.tmp", "incoming", "old"})
    TROUPE_TRY(remove_tree(files_, path(left)));
  return absl::OkStatus();
}

absl::Status rocksdb_machine::remove_damaged() {
  const auto found = exists(files_, path("damaged"));
  if (!found.ok() || !*found) return found.status();
  TROUPE_EVENT(warn)
      << "the state machine's database is corrupt; rebuilding it from snapshot and log";
  TROUPE_TRY(remove_state());
  return remove_tree(files_, path("damaged"));
}

// Removes the state durably, before an empty one takes its place.
absl::Status rocksdb_machine::remove_state() {
  TROUPE_TRY(remove_tree(files_, path("state")));
  return sync_dir(files_, options_.dir);
}

absl::Status rocksdb_machine::open_state() {
  auto o = options_.database;
  o.create_if_missing = true;
  engine_ = nullptr;
  state_ = nullptr;
  auto opened = rocksdb_state::open(o, path("state"));
  std::string why;
  if (absl::IsDataLoss(opened.status()))
    why = std::string(opened.status().message());
  else if (opened.ok() && (*opened)->incarnation() != 0 &&
           (*opened)->incarnation() != options_.incarnation)
    why = path("state") + " belongs to another log";
  if (!why.empty()) {
    TROUPE_EVENT(warn)
        << "the state machine's database is unusable; rebuilding it from snapshot and log: " << why;
    opened = absl::UnknownError("closed");
    TROUPE_TRY(remove_state());
    opened = rocksdb_state::open(o, path("state"));
  }
  if (!opened.ok()) return opened.status();
  return use_state(*std::move(opened));
}

absl::Status rocksdb_machine::use_state(std::unique_ptr<rocksdb_state> opened) {
  state_ = std::move(opened);
  state_->set_incarnation(options_.incarnation);
  state_->rest().waiting.set_gateway(options_.gateway);
  engine_ = std::make_unique<engine>(state_->data(), state_->rest(), options_.gauge, options_.with);
  set_version(version_);
  merges_early_ = between_entries_ = false;
  failure_ = nullptr;
  return fit_to_disk();
}

absl::Status rocksdb_machine::start_anew() {
  engine_ = nullptr;
  state_ = nullptr;
  TROUPE_TRY(remove_state());
  return open_state();
}

// -- commands -------------------------------------------------------------------------------------

void rocksdb_machine::apply(log_index first, frames_view batch, frames& results) {
  if (batch.empty()) return;
  const size_t most = options_.database.write_buffer_size + most_changes;
  change([&] {
    for (const std::string_view bytes : batch) {
      engine_->apply(first, bytes, results);
      if (state_->changed_bytes() > most) state_->commit(first);
      first = first.next();
    }
    reach(first - 1, batch.bytes().size());
    engine_->show();
  });
}

void rocksdb_machine::query(std::string_view question, frames& results) {
  watch_for_damage([&] { engine_->query(question, results); });
}

void rocksdb_machine::evaluate(moment now, frames_view commands, frames& replacements) {
  watch_for_damage([&] { engine_->evaluate(now, commands, replacements); });
}

void rocksdb_machine::set_time(log_time now) {
  between_entries_ = false;
  change([&] { engine_->set_time(now), engine_->show(); });
}

void rocksdb_machine::set_version(machine_version now) {
  engine_->set_version(version_ = now);
  state_->collections().allow_early_writes(now >= version_2);
}

void rocksdb_machine::skip(log_index last) {
  change([&] { reach(last, 0); });
}

void rocksdb_machine::begin_new_cluster(log_index last) {
  state_->rest().known.skip_ids(last.value);
  skip(last);
}

void rocksdb_machine::reach(log_index last, size_t bytes) {
  state_->reach(last, bytes);
  between_entries_ = true;
}

void rocksdb_machine::commit() {
  if (!state_->is_committed()) change([&] { state_->commit(state_->applied()); });
}

// Runs `call`, whose failure is final. A node goes on after a snapshot or digest that could not
// begin, but the commit for it has lost its changes.
template <class Call>
void rocksdb_machine::change(Call call) {
  try {
    watch_for_damage(call);
  } catch (...) {
    failure_ = std::current_exception();
    throw;
  }
}

// Runs `call`. Corruption ends the node, and the mark on disk makes the next start delete the
// state: otherwise the node would run into the same corruption again.
template <class Call>
void rocksdb_machine::watch_for_damage(Call call) {
  if (!damage_.empty()) throw_damaged(path("state"), damage_);
  if (failure_) std::rethrow_exception(failure_);
  try {
    call();
  } catch (const rocksdb_damage& e) {
    note_damage(e.what());
    throw;
  }
}

void rocksdb_machine::note_damage(const std::string& why) {
  damage_ = why;
  auto noted = make_dir(files_, path("damaged"));
  if (noted.ok()) noted = sync_dir(files_, options_.dir);
  if (!noted.ok()) TROUPE_EVENT(warn) << "cannot mark the database as corrupt: " << noted.message();
}

// -- snapshots ------------------------------------------------------------------------------------

// The free space of the disk beside a copy of all tables.
uint64_t rocksdb_machine::room() const {
  const uint64_t free = storage::free_bytes_at(files_, options_.dir);
  return free - std::min(free, size_of_tables(state_->database()));
}

// Old values stay in the tables until these are merged, and each snapshot copies them. Where room
// is short, each new table is merged at once, and commands wait for that. The merges are small
// then: each needs space for its output before it frees its input.
absl::Status rocksdb_machine::fit_to_disk() {
  const auto& usual = options_.database;
  const bool early = room() < 2 * usual.write_buffer_size * usual.level0_stop_writes_trigger;
  if (early == std::exchange(merges_early_, early)) return absl::OkStatus();
  const auto either = [&](uint64_t small, uint64_t large) {
    return std::to_string(early ? small : large);
  };
  const uint64_t buffer = usual.write_buffer_size;
  return status_of(
      state_->database().SetOptions(
          {{"level0_file_num_compaction_trigger",
            either(1, usual.level0_file_num_compaction_trigger)},
           {"level0_slowdown_writes_trigger", either(2, usual.level0_slowdown_writes_trigger)},
           {"level0_stop_writes_trigger", either(2, usual.level0_stop_writes_trigger)},
           {"max_bytes_for_level_base", either(2 * buffer, usual.max_bytes_for_level_base)},
           {"target_file_size_base", either(buffer / 2, usual.target_file_size_base)},
           {"max_compaction_bytes", either(3 * buffer, 25 * usual.target_file_size_base)}}),
      path("state"));
}

// The last space of a disk is for data that must be written, and not for a snapshot.
std::unique_ptr<snapshot_source> rocksdb_machine::begin_snapshot() {
  const auto on_damage = [this](const absl::Status& why) {
    note_damage(std::string(why.message()));
  };
  commit();
  if (const auto s = fit_to_disk(); !s.ok()) TROUPE_EVENT(warn) << s.message();
  const uint64_t for_merges = space_for_merges(options_.database);
  const auto has_room = [this, for_merges] {
    return storage::free_bytes_at(files_, options_.dir) > for_merges;
  };
  // The releases cannot read links, and a node may return to one until version 1. Where room is
  // short, a copy takes its space now, while linked tables would take it from later merges.
  const bool offers_links = version_ >= version_1 && !merges_early_;
  const checkpoint_options how{path("checkpoint"), offers_links, on_damage, has_room};
  auto source = room() > for_merges ? begin_checkpoint(state_->database(), how)
                                    : absl::ResourceExhaustedError("the disk is full");
  if (source.ok()) return *std::move(source);
  if (absl::IsDataLoss(source.status())) on_damage(source.status());
  TROUPE_EVENT(warn) << "the state machine cannot begin a snapshot: " << source.status().message();
  return nullptr;
}

std::unique_ptr<digest_source> rocksdb_machine::begin_digest() {
  commit();
  return digest_on_rocksdb(*state_);
}

absl::StatusOr<bool> rocksdb_machine::remove_erased() {
  // A checkpoint may link the tables that the pass replaces.
  TROUPE_TRY_LET(const bool has_checkpoint, exists(files_, path("checkpoint")));
  if (has_checkpoint) return false;
  if (!state_->eraser().has_begun()) {
    if (engine_->has_garbage() || !(between_entries_ || state_->is_committed())) return false;
    commit();
    // The old snapshot keeps the tables that the pass replaces, until there is room for a new one.
    if (room() <= size_of_tables(state_->database()) + space_for_merges(options_.database))
      return absl::ResourceExhaustedError("the disk needs room for two copies of the tables");
  }
  auto is_done = state_->eraser().poll();
  if (absl::IsDataLoss(is_done.status())) note_damage(std::string(is_done.status().message()));
  return is_done;
}

absl::Status rocksdb_machine::restore_with(snapshot_source& from, const records& all) {
  // `old` is removed first: while it exists, tidy_up() may take `incoming` for complete.
  for (const auto* left : {"old", "incoming"}) TROUPE_TRY(remove_tree(files_, path(left)));
  TROUPE_TRY(receive(from, all));
  // kDataLoss would tell the caller that the old state is still there.
  const auto swapped = swap();
  return absl::IsDataLoss(swapped) ? absl::InternalError(swapped.message()) : swapped;
}

// Loads the snapshot beside the old state. It is durable, and belongs to this node's log, before
// the old state is touched.
absl::Status rocksdb_machine::receive(snapshot_source& from, const records& all) {
  taker in(from);
  const std::string magic(in.bytes(magic_bytes));
  TROUPE_TRY(in.status());
  if (magic != files_magic && !has_pairs(magic)) return unknown_snapshot();
  TROUPE_TRY(make_dir(files_, path("incoming")));
  auto o = options_.database;
  o.create_if_missing = has_pairs(magic);
  if (magic == files_magic) TROUPE_TRY(take_files(in, files_, path("incoming")));
  TROUPE_TRY_LET(const auto opened, rocksdb_state::open(o, path("incoming")));
  auto& state = *opened;
  if (has_pairs(magic)) {
    const auto stored = [&] {
      if (state.changed_bytes() > most_changes) state.commit({});
    };
    TROUPE_TRY(restore_pairs(in, state.data(), state.rest(), stored));
  }
  if (from.last() && state.applied() > from.last())
    return absl::DataLossError("the state in the snapshot is newer than the end of the snapshot");
  for (const auto& [key, record] : state.runs()) state.store_run(key, "");
  for (const auto& [key, record] : all) state.store_run(key, record);
  state.set_incarnation(options_.incarnation);
  state.commit(std::max(state.applied(), from.last()));
  return state.flush();
}

absl::Status rocksdb_machine::swap() {
  engine_ = nullptr;
  state_ = nullptr;
  damage_.clear();
  for (const auto* closed : {"state", "incoming"}) TROUPE_TRY(sync_dir(files_, path(closed)));
  TROUPE_TRY(rename(files_, path("state"), path("old")));
  TROUPE_TRY(rename(files_, path("incoming"), path("state")));
  TROUPE_TRY(sync_dir(files_, options_.dir));
  TROUPE_TRY(remove_tree(files_, path("damaged")));
  TROUPE_TRY(remove_tree(files_, path("old")));
  // Not open_state(): it would replace a corrupt database by an empty one.
  TROUPE_TRY_LET(auto opened, rocksdb_state::open(options_.database, path("state")));
  return use_state(std::move(opened));
}

}  // namespace troupe::kv
