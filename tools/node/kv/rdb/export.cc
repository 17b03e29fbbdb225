#include "tools/node/kv/rdb/export.h"

#include <cerrno>
#include <cstdlib>
#include <exception>
#include <filesystem>
#include <optional>
#include <utility>
#include <vector>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/str_cat.h"
#include "actors/programs/sessions/deduplicator.h"
#include "storage/env/posix_env.h"
#include "storage/try.h"
#include "tools/node/kv/engine/databases.h"
#include "tools/node/kv/rdb/write_value.h"
#include "tools/node/kv/rocksdb_machine.h"

namespace troupe::kv {
namespace {

absl::Status unless_stopped(const std::atomic<bool>* stop) {
  return stop != nullptr && *stop ? absl::CancelledError("the export was stopped")
                                  : absl::OkStatus();
}

class stoppable_source final : public snapshot_source {
 public:
  stoppable_source(snapshot_source& from, const std::atomic<bool>* stop)
      : from_(from), stop_(stop) {}

  absl::StatusOr<std::string> next() override {
    TROUPE_TRY(unless_stopped(stop_));
    return from_.next();
  }
  log_index last() const override { return from_.last(); }

 private:
  snapshot_source& from_;
  const std::atomic<bool>* const stop_;
};

void write_key(database& data, const std::string& key, int64_t time_offset, rdb::output& out) {
  const auto value = data.find(key);
  if (!value) return;
  if (value->expires) {
    out.byte(rdb::mark::expiry_ms);
    rdb::write_date(value->expires, time_offset, out);
  }
  out.byte(rdb::type_for(data, *value));
  out.string(without_prefix(key));
  rdb::write_value(data, *value, time_offset, out);
}

// The keys of all databases are mixed, as in the store.
void write_databases(store& data, int64_t time_offset, rdb::output& out) {
  const databases all(data);
  std::optional<uint8_t> selected;
  uint64_t cursor = 0;
  do {
    constexpr uint64_t at_once = 256;
    std::vector<std::string> keys;
    cursor = data.scan(
        cursor, at_once, [&](std::string_view key) { keys.emplace_back(key); },
        [] { return true; });
    for (const auto& key : keys) {
      const auto db = all.owner_of(key);
      if (!db) continue;
      if (std::exchange(selected, db) != db) {
        out.byte(rdb::mark::database);
        out.length(*db);
      }
      write_key(data, key, time_offset, out);
    }
  } while (cursor != 0 && out.ok());
}

absl::Status write_file(rocksdb_machine& copy, storage::file& to, const std::atomic<bool>* stop,
                        int64_t time_offset) {
  absl::Status written;
  uint64_t size = 0;
  const auto append = [&](std::string_view bytes) {
    written = unless_stopped(stop);
    if (written.ok()) written = to.write(size, bytes);
    size += bytes.size();
    return written.ok();
  };
  rdb::output out(append);
  const uint64_t version =
      copy.data().has_schedule() ? rdb::version_with_deadlines : rdb::written_version;
  out.bytes(absl::StrCat("REDIS", absl::Dec(version, absl::kZeroPad4)));
  write_databases(copy.data(), time_offset, out);
  out.byte(rdb::mark::end);
  out.finish();
  return written.ok() ? to.sync() : written;
}

// The machine throws the errors of the disk.
absl::Status convert(snapshot_source& from, const std::string& dir, storage::file& to,
                     const std::atomic<bool>* stop, int64_t time_offset) try {
  TROUPE_TRY_LET(const auto copy, rocksdb_machine::open({.dir = dir}));
  copy->set_version(kv_versions.newest);
  stoppable_source source(from, stop);
  section_reader state(source);
  TROUPE_TRY(skip_sessions(state));
  TROUPE_TRY(copy->restore(state));
  return write_file(*copy, to, stop, time_offset);
} catch (const std::exception& e) {
  return absl::InternalError(e.what());
}

}  // namespace

absl::Status export_rdb(snapshot_source& from, const std::string& scratch_dir,
                        const std::string& file, const std::atomic<bool>* stop,
                        std::chrono::milliseconds time_offset) {
  std::string dir = scratch_dir + "/export-XXXXXX";
  if (::mkdtemp(dir.data()) == nullptr)
    return absl::ErrnoToStatus(errno, "make a directory in " + scratch_dir);
  std::error_code ignored;
  const absl::Cleanup remove_copy = [&] { std::filesystem::remove_all(dir, ignored); };
  const auto files = storage::make_posix_env(storage::sync_mode::always);
  TROUPE_TRY_LET(const auto to, files->open(file, storage::open_mode::create));
  auto end = convert(from, dir, *to, stop, time_offset.count());
  if (!end.ok()) std::filesystem::remove(file, ignored);
  return end;
}

}  // namespace troupe::kv
