#include "tools/node/kv/store/rocksdb/rocksdb_state.h"

#include "proto/trace.h"
#include "rocksdb/write_batch.h"
#include "storage/rocksdb/rocksdb_open.h"
#include "storage/rocksdb/rocksdb_reads.h"
#include "storage/try.h"
#include "tools/node/kv/format/big_endian.h"
#include "tools/node/kv/format/plain_bytes.h"
#include "tools/node/kv/store/rocksdb/rocksdb_clear.h"
#include "tools/node/kv/store/rocksdb/rocksdb_error.h"

namespace troupe::kv {
namespace {

absl::Status no_state(const std::string& path, const char* what) {
  return absl::DataLossError("the database " + path + " is not the state of a machine: " + what);
}

// Gives `take` the records between two keys, with their names behind the prefix `begin`. False if
// it has refused one.
absl::StatusOr<bool> read_records(
    rocksdb::DB& db, std::string_view begin, std::string_view end,
    absl::FunctionRef<bool(std::string_view name, std::string_view record)> take) {
  bool valid = true;
  const auto visit = [&](std::string_view key, std::string_view record) {
    return valid = take(key.substr(begin.size()), record);
  };
  TROUPE_TRY(status_of(storage::walk(db, begin, end, visit), db.GetName()));
  return valid;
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
  const auto it = std::unique_ptr<rocksdb::Iterator>(db.NewIterator(storage::strict_reads()));
  it->SeekToFirst();
  if (it->Valid()) return no_state(db.GetName(), "its header is missing");
  if (!it->status().ok()) return status_of(it->status(), db.GetName());
  return state_header();
}

// Reads all keys and pages if a release wrote the database last.
absl::StatusOr<state_sizes> read_sizes(rocksdb::DB& db, const state_header& header) {
  TROUPE_TRY_LET(const auto record, storage::read_record(db, sizes_key));
  const auto known = from_bytes<state_sizes>(record);
  if (known && known->applied == header.applied) return *known;
  if (header.keys != 0)
    TROUPE_EVENT(info) << "measuring the " << header.keys << " keys of " << db.GetName();
  state_sizes sizes;
  auto read =
      storage::walk(db, data_begin, heads_end, [&](std::string_view key, std::string_view bytes) {
        sizes.keys +=
            name_of(key).key.size() + decode_head(bytes).value_or(head()).size + store::overhead;
        return true;
      });
  if (read.ok())
    read = storage::walk(db, pages_begin, pages_end, [&](std::string_view, std::string_view page) {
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
  std::unique_ptr<rocksdb::DB> db;
  const auto opened = storage::open_rocksdb_database(options, path, db);
  const bool no_database = opened.IsInvalidArgument() || opened.IsPathNotFound();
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
  rocksdb::ReadOptions o = storage::strict_reads();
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
  const auto take = [this](std::string_view name, std::string_view record) {
    return runs_.emplace(name, record), true;
  };
  return read_records(*db_, runs_begin, sessions_begin, take).status();
}

absl::Status rocksdb_state::load_places() {
  lines::places all;
  const auto take = [&](std::string_view client, std::string_view record) {
    auto place = decode_place(record);
    if (!place || client.size() != sizeof(uint64_t)) return false;
    all[big_endian_at(client, sizeof(uint64_t))] = *std::move(place);
    return true;
  };
  TROUPE_TRY_LET(const bool valid, read_records(*db_, places_begin, places_end, take));
  if (!valid) return no_state(db_->GetName(), "the place of a client is corrupt");
  rest_.waiting.restore(std::move(all));
  moved_.clear();
  return absl::OkStatus();
}

absl::Status rocksdb_state::load_watches_and_quotas() {
  std::vector<watches::record> all;
  const auto take = [&](std::string_view, std::string_view bytes) {
    const auto record = from_bytes<watches::record>(bytes);
    if (record) all.push_back(*record);
    return record.has_value();
  };
  TROUPE_TRY_LET(const bool valid, read_records(*db_, watches_begin, watches_end, take));
  TROUPE_TRY_LET(written_quotas_, storage::read_record(*db_, quotas_key));
  if (!valid || !rest_.limits.restore(written_quotas_))
    return no_state(db_->GetName(), "the watched keys or the quotas are corrupt");
  rest_.watched.restore(all);
  rewatched_.clear();
  return absl::OkStatus();
}

absl::Status rocksdb_state::load_channels() {
  channels::records all;
  const auto take = [&](std::string_view name, std::string_view bytes) {
    const auto number = from_bytes<uint64_t>(bytes);
    if (number) all.emplace(name, *number);
    return number.has_value();
  };
  TROUPE_TRY_LET(const bool valid, read_records(*db_, channels_begin, channels_end, take));
  if (!valid || !rest_.subscribed.restore(all))
    return no_state(db_->GetName(), "the subscriptions are corrupt");
  resubscribed_.clear();
  return absl::OkStatus();
}

absl::Status rocksdb_state::load_spaces() {
  TROUPE_TRY_LET(written_spaces_, storage::read_record(*db_, spaces_key));
  constexpr size_t each = sizeof(key_space) + sizeof(space_size);
  if (written_spaces_.size() % each != 0)
    return no_state(db_->GetName(), "the sizes of the databases are corrupt");
  for (std::string_view rest = written_spaces_; !rest.empty(); rest.remove_prefix(each))
    data_.prefixed_sizes().add(plain_at<key_space>(rest.data()),
                               plain_at<space_size>(&rest[sizeof(key_space)]));
  return absl::OkStatus();
}

void rocksdb_state::write_rest(rocksdb::WriteBatch& batch) {
  // An empty record is deleted.
  const auto write = [&](std::string_view prefix, std::string_view name, std::string_view record) {
    const auto key = std::string(prefix).append(name);
    check(record.empty() ? batch.Delete(key) : batch.Put(key, record), db_->GetName());
  };
  std::string spaces;
  for (const auto& [space, size] : data_.prefixed_sizes().all())
    spaces.append(as_bytes(space)).append(as_bytes(size));
  if (spaces != written_spaces_)
    check(batch.Put(spaces_key, written_spaces_ = std::move(spaces)), db_->GetName());
  const auto& topics = rest_.subscribed.all();
  for (const auto& name : std::exchange(resubscribed_, {}))
    write(channels_begin, name, topics.contains(name) ? as_bytes(topics.at(name)) : "");
  run_bytes_ = 0;
  for (const auto& [name, record] : std::exchange(changed_runs_, {}))
    write(runs_begin, name, record);
  for (const auto& id : std::exchange(forgotten_, {})) write(sessions_begin, id, "");
  const auto& all = rest_.known.entries();
  for (auto e = all.rbegin(); e != all.rend() && e->used > written_uses_; ++e)
    write(sessions_begin, e->id, encode(*e));
  written_uses_ = rest_.known.uses();
  const auto& places = rest_.waiting.all();
  for (const uint64_t client : std::exchange(moved_, {}))
    write(places_begin, with_big_endian({}, client),
          places.contains(client) ? encode(places.at(client)) : "");
  for (const uint64_t hash : std::exchange(rewatched_, {})) {
    const auto* record = rest_.watched.find(hash);
    write(watches_begin, with_big_endian({}, hash), record != nullptr ? as_bytes(*record) : "");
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
  if (cleared) eraser_.cancel();  // it would move new records into the tables that are removed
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
