#include "tools/kv/rocksdb_state.h"

#include "rocksdb/write_batch.h"
#include "tools/kv/rocksdb_clear.h"
#include "tools/kv/rocksdb_error.h"
#include "tools/kv/rocksdb_walk.h"

namespace troupe::kv {
namespace {

absl::Status no_state(const std::string& path, const char* what) {
  return absl::DataLossError("the database " + path + " is not the state of a machine: " + what);
}

// A new database is empty, and has no header yet.
absl::StatusOr<state_header> read_header(rocksdb::DB& db) {
  std::string record;
  const auto found = db.Get({}, header_key, &record);
  if (found.ok()) {
    const auto header = decode_header(record);
    if (!header) return no_state(db.GetName(), "its header is of another version, or corrupt");
    return *header;
  }
  if (!found.IsNotFound()) return status_of(found, db.GetName());
  const auto it = std::unique_ptr<rocksdb::Iterator>(db.NewIterator(strict_reads()));
  it->SeekToFirst();
  if (it->Valid()) return no_state(db.GetName(), "its header is missing");
  if (!it->status().ok()) return status_of(it->status(), db.GetName());
  return state_header();
}

}  // namespace

rocksdb_state::rocksdb_state(std::unique_ptr<rocksdb::DB> db, const state_header& header)
    : db_(std::move(db)),
      header_(header),
      pages_(*db_),
      data_(*db_, pages_, header),
      known_({}, [this](std::string_view id) { forgotten_.emplace_back(id); }),
      waiting_([this](uint64_t client) { moved_.insert(client); }) {
  data_.set_time(header.time);
}

absl::StatusOr<std::unique_ptr<rocksdb_state>> rocksdb_state::open(const rocksdb::Options& options,
                                                                   const std::string& path) {
  rocksdb::DB* raw = nullptr;
  const auto opened = rocksdb::DB::Open(options, path, &raw);
  auto db = std::unique_ptr<rocksdb::DB>(raw);
  // Another version of RocksDB wrote it, or it is not a machine's database.
  const bool no_database =
      opened.IsInvalidArgument() || opened.IsNotSupported() || opened.IsPathNotFound();
  if (no_database) return absl::DataLossError("the database " + path + ": " + opened.ToString());
  if (!opened.ok()) return status_of(opened, path);
  auto header = read_header(*db);
  if (!header.ok()) return header.status();
  auto state = std::unique_ptr<rocksdb_state>(new rocksdb_state(std::move(db), *header));
  if (auto s = state->load_sessions(); !s.ok()) return s;
  if (auto s = state->load_places(); !s.ok()) return s;
  return state;
}

absl::Status rocksdb_state::load_sessions() {
  const rocksdb::Slice end(sessions_end);
  // No range deletion covers sessions.
  rocksdb::ReadOptions o = strict_reads();
  o.iterate_upper_bound = &end;
  const auto it = std::unique_ptr<rocksdb::Iterator>(db_->NewIterator(o));
  std::vector<sessions::entry> all;
  for (it->Seek(sessions_begin); it->Valid(); it->Next()) {
    auto e = decode_session(it->key().ToStringView(), it->value().ToStringView());
    if (!e) return no_state(db_->GetName(), "a session is corrupt");
    all.push_back(*std::move(e));
  }
  if (!it->status().ok()) return status_of(it->status(), db_->GetName());
  known_.restore(std::move(all), header_.given);
  written_uses_ = known_.uses();
  return absl::OkStatus();
}

absl::Status rocksdb_state::load_places() {
  lines::places all;
  bool valid = true;
  const auto visit = [&](std::string_view key, std::string_view record) {
    auto place = decode_place(record);
    valid = place && key.size() == place_key(0).size();
    if (valid) all[client_of(key)] = *std::move(place);
    return valid;
  };
  const auto read = walk(*db_, places_begin, places_end, visit);
  if (!read.ok()) return status_of(read, db_->GetName());
  if (!valid) return no_state(db_->GetName(), "the place of a client is corrupt");
  waiting_.restore(std::move(all));
  moved_.clear();
  return absl::OkStatus();
}

void rocksdb_state::commit(log_index applied) {
  rocksdb::WriteBatch batch;
  // Keys and pages are cleared together, and one of them may have been few records.
  const bool cleared = data_.cleared() || pages_.cleared();
  clears_ += cleared;
  data_.move_to(batch);
  pages_.move_to(batch);
  for (const auto& id : std::exchange(forgotten_, {}))
    check(batch.Delete(session_key(id)), db_->GetName());
  const auto& all = known_.entries();
  for (auto e = all.rbegin(); e != all.rend() && e->used > written_uses_; ++e)
    check(batch.Put(session_key(e->id), encode(*e)), db_->GetName());
  written_uses_ = known_.uses();
  for (const uint64_t client : std::exchange(moved_, {})) {
    const auto place = waiting_.all().find(client);
    check(place == waiting_.all().end() ? batch.Delete(place_key(client))
                                        : batch.Put(place_key(client), encode(place->second)),
          db_->GetName());
  }
  header_ = {header_.incarnation, applied,          data_.size(),           known_.given(),
             data_.time(),        data_.expiring(), data_.has_collections()};
  check(batch.Put(header_key, encode(header_)), db_->GetName());
  rocksdb::WriteOptions no_wal;
  no_wal.disableWAL = true;
  check(cleared ? write_and_remove(*db_, no_wal, batch, data_begin, pages_end)
                : db_->Write(no_wal, &batch),
        db_->GetName());
  shrink();
}

// When most keys are gone, a scan would mostly pass their records. These are cleared away once they
// are in a table.
void rocksdb_state::shrink() {
  constexpr uint64_t few = 10'000;
  most_keys_ = std::max(most_keys_, data_.size());
  if (most_keys_ < 2 * data_.size() + few) return;
  most_keys_ = data_.size();
  rocksdb::FlushOptions later;
  later.wait = false;
  later.allow_write_stall = true;
  check(db_->Flush(later), db_->GetName());
}

absl::Status rocksdb_state::flush() {
  return status_of(db_->Flush(rocksdb::FlushOptions()), db_->GetName());
}

}  // namespace troupe::kv
