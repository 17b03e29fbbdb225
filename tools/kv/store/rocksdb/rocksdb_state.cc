#include "tools/kv/store/rocksdb/rocksdb_state.h"

#include "proto/trace.h"
#include "rocksdb/write_batch.h"
#include "storage/try.h"
#include "tools/kv/format/plain_bytes.h"
#include "tools/kv/store/rocksdb/rocksdb_clear.h"
#include "tools/kv/store/rocksdb/rocksdb_error.h"
#include "tools/kv/store/rocksdb/rocksdb_walk.h"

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

// Reads all keys and pages if a release wrote the database last.
absl::StatusOr<state_sizes> read_sizes(rocksdb::DB& db, const state_header& header) {
  std::string record;
  const auto found = db.Get({}, sizes_key, &record);
  if (!found.ok() && !found.IsNotFound()) return status_of(found, db.GetName());
  const auto known = from_bytes<state_sizes>(record);
  if (known && known->applied == header.applied) return *known;
  if (header.keys != 0)
    TROUPE_EVENT(info) << "measuring the " << header.keys << " keys of " << db.GetName();
  state_sizes sizes;
  auto read = walk(db, data_begin, heads_end, [&](std::string_view key, std::string_view bytes) {
    sizes.keys +=
        name_of(key).key.size() + decode_head(bytes).value_or(head()).size + store::overhead;
    return true;
  });
  if (read.ok())
    read = walk(db, pages_begin, pages_end, [&](std::string_view, std::string_view page) {
      return sizes.pages += rocksdb_pages::cost_of(page.size()), true;
    });
  if (!read.ok()) return status_of(read, db.GetName());
  return sizes;
}

}  // namespace

rocksdb_state::rocksdb_state(std::unique_ptr<rocksdb::DB> db, const state_header& header,
                             const state_sizes& sizes)
    : db_(std::move(db)),
      write_buffer_(db_->GetOptions().write_buffer_size),
      header_(header),
      pages_(*db_, sizes.pages),
      data_(*db_, pages_, header, sizes.keys),
      rest_{sessions({}, [this](std::string_view id) { forgotten_.emplace_back(id); }),
            lines([this](uint64_t client) { moved_.insert(client); }),
            watches([this](uint64_t hash) { rewatched_.insert(hash); }), quotas(),
            channels([this](const std::string& key) { resubscribed_.insert(key); })} {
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
  TROUPE_TRY_LET(const auto header, read_header(*db));
  TROUPE_TRY_LET(const auto sizes, read_sizes(*db, header));
  auto state = std::unique_ptr<rocksdb_state>(new rocksdb_state(std::move(db), header, sizes));
  TROUPE_TRY(state->load_pages());
  TROUPE_TRY(state->load_sessions());
  TROUPE_TRY(state->load_runs());
  TROUPE_TRY(state->load_places());
  TROUPE_TRY(state->load_watches_and_quotas());
  TROUPE_TRY(state->load_channels());
  TROUPE_TRY(state->load_spaces());
  return state;
}

absl::Status rocksdb_state::load_pages() try {
  return pages_.remove_uncommitted(), absl::OkStatus();
} catch (const rocksdb_damage& e) {
  return absl::DataLossError(e.what());
} catch (const std::runtime_error& e) {
  return absl::UnavailableError(e.what());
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
  rest_.known.restore(std::move(all), header_.given);
  written_uses_ = rest_.known.uses();
  return absl::OkStatus();
}

absl::Status rocksdb_state::load_runs() {
  const auto visit = [this](std::string_view key, std::string_view record) {
    return runs_.emplace(key.substr(runs_begin.size()), record), true;
  };
  return status_of(walk(*db_, runs_begin, sessions_begin, visit), db_->GetName());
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
  TROUPE_TRY(status_of(walk(*db_, places_begin, places_end, visit), db_->GetName()));
  if (!valid) return no_state(db_->GetName(), "the place of a client is corrupt");
  rest_.waiting.restore(std::move(all));
  moved_.clear();
  return absl::OkStatus();
}

absl::Status rocksdb_state::load_watches_and_quotas() {
  std::vector<watches::record> all;
  bool valid = true;
  const auto visit = [&](std::string_view, std::string_view bytes) {
    const auto record = from_bytes<watches::record>(bytes);
    if (record) all.push_back(*record);
    return valid = record.has_value();
  };
  TROUPE_TRY(status_of(walk(*db_, watches_begin, watches_end, visit), db_->GetName()));
  const auto found = db_->Get({}, quotas_key, &written_quotas_);
  if (!found.ok() && !found.IsNotFound()) return status_of(found, db_->GetName());
  if (!valid || !rest_.limits.restore(written_quotas_))
    return no_state(db_->GetName(), "the watched keys or the quotas are corrupt");
  rest_.watched.restore(all);
  rewatched_.clear();
  return absl::OkStatus();
}

absl::Status rocksdb_state::load_channels() {
  channels::records all;
  bool valid = true;
  const auto visit = [&](std::string_view key, std::string_view bytes) {
    const auto number = from_bytes<uint64_t>(bytes);
    if (number) all.emplace(key.substr(channels_begin.size()), *number);
    return valid = number.has_value();
  };
  TROUPE_TRY(status_of(walk(*db_, channels_begin, channels_end, visit), db_->GetName()));
  if (!valid || !rest_.subscribed.restore(all))
    return no_state(db_->GetName(), "the subscriptions are corrupt");
  resubscribed_.clear();
  return absl::OkStatus();
}

absl::Status rocksdb_state::load_spaces() {
  const auto found = db_->Get({}, spaces_key, &written_spaces_);
  if (!found.ok() && !found.IsNotFound()) return status_of(found, db_->GetName());
  constexpr size_t each = sizeof(key_space) + sizeof(space_size);
  for (std::string_view rest = written_spaces_; !rest.empty(); rest.remove_prefix(each)) {
    const auto space = from_bytes<key_space>(rest.substr(0, sizeof(key_space)));
    const auto size =
        space ? from_bytes<space_size>(rest.substr(sizeof(key_space), sizeof(space_size)))
              : std::nullopt;
    if (!space || !size) return no_state(db_->GetName(), "the sizes of the databases are corrupt");
    data_.prefixed_sizes().add(*space, *size);
  }
  return absl::OkStatus();
}

void rocksdb_state::write_spaces_and_channels(rocksdb::WriteBatch& batch) {
  std::string spaces;
  for (const auto& [space, size] : data_.prefixed_sizes().all())
    spaces.append(as_bytes(space)).append(as_bytes(size));
  if (spaces != written_spaces_)
    check(batch.Put(spaces_key, written_spaces_ = std::move(spaces)), db_->GetName());
  const auto& all = rest_.subscribed.all();
  for (const auto& name : std::exchange(resubscribed_, {})) {
    const auto key = std::string(channels_begin) + name;
    const auto record = all.find(name);
    check(record == all.end() ? batch.Delete(key) : batch.Put(key, as_bytes(record->second)),
          db_->GetName());
  }
}

void rocksdb_state::write_rest(rocksdb::WriteBatch& batch) {
  write_spaces_and_channels(batch);
  run_bytes_ = 0;
  for (const auto& [name, record] : std::exchange(changed_runs_, {})) {
    const auto key = std::string(runs_begin) + name;
    check(record.empty() ? batch.Delete(key) : batch.Put(key, record), db_->GetName());
  }
  for (const auto& id : std::exchange(forgotten_, {}))
    check(batch.Delete(session_key(id)), db_->GetName());
  const auto& all = rest_.known.entries();
  for (auto e = all.rbegin(); e != all.rend() && e->used > written_uses_; ++e)
    check(batch.Put(session_key(e->id), encode(*e)), db_->GetName());
  written_uses_ = rest_.known.uses();
  for (const uint64_t client : std::exchange(moved_, {})) {
    const auto place = rest_.waiting.all().find(client);
    check(place == rest_.waiting.all().end() ? batch.Delete(place_key(client))
                                             : batch.Put(place_key(client), encode(place->second)),
          db_->GetName());
  }
  for (const uint64_t hash : std::exchange(rewatched_, {})) {
    const auto* record = rest_.watched.find(hash);
    check(record == nullptr ? batch.Delete(watch_key(hash))
                            : batch.Put(watch_key(hash), as_bytes(*record)),
          db_->GetName());
  }
  if (auto quotas = rest_.limits.encode(); quotas != written_quotas_)
    check(batch.Put(quotas_key, written_quotas_ = std::move(quotas)), db_->GetName());
}

size_t rocksdb_state::changed_bytes() const {
  constexpr size_t each = 100;
  const size_t others = forgotten_.size() + moved_.size() + rewatched_.size() +
                        changed_runs_.size() + resubscribed_.size();
  return data_.changed_bytes() + pages_.changed_bytes() + run_bytes_ + each * others;
}

void rocksdb_state::commit(log_index applied) {
  rocksdb::WriteBatch batch(changed_bytes());
  // Keys and pages are cleared together, and one of them may have been few records.
  const bool cleared = data_.cleared() || pages_.cleared();
  clears_ += cleared;
  data_.move_to(batch);
  pages_.move_to(batch);
  write_rest(batch);
  const state_sizes sizes{applied, data_.used() - pages_.used(), pages_.used()};
  check(batch.Put(sizes_key, as_bytes(sizes)), db_->GetName());
  header_ = {header_.incarnation, applied,          data_.size(),           rest_.known.given(),
             data_.time(),        data_.expiring(), data_.has_collections()};
  check(batch.Put(header_key, encode(header_)), db_->GetName());
  rocksdb::WriteOptions no_wal;
  no_wal.disableWAL = true;
  check(cleared ? write_and_remove(*db_, no_wal, batch, data_begin, pages_end)
                : db_->Write(no_wal, &batch),
        db_->GetName());
  committed_ = true;
}

void rocksdb_state::reach(log_index applied, size_t bytes) {
  header_.applied = applied;
  committed_ = false;
  unflushed_ += bytes;
  // Changes of a few keys never fill a buffer, and a start would have ever more log to apply.
  const bool due =
      has_shrunk() || changed_bytes() > write_buffer_ || unflushed_ > 4 * write_buffer_;
  if (due || data_.cleared() || pages_.cleared()) commit(applied);
  if (!due) return;
  // The next commit then finds an empty memtable, where each record follows the one before it.
  unflushed_ = 0;
  rocksdb::FlushOptions later;
  later.wait = false;
  later.allow_write_stall = true;
  check(db_->Flush(later), db_->GetName());
}

// When most keys are gone, a scan would mostly pass their records. These are cleared away once they
// are in a table.
bool rocksdb_state::has_shrunk() {
  constexpr uint64_t few = 10'000;
  most_keys_ = std::max(most_keys_, data_.size());
  if (most_keys_ < 2 * data_.size() + few) return false;
  most_keys_ = data_.size();
  return true;
}

absl::Status rocksdb_state::flush() {
  return status_of(db_->Flush(rocksdb::FlushOptions()), db_->GetName());
}

}  // namespace troupe::kv
