#include "storage/rocksdb/rocksdb_open.h"

#include <algorithm>
#include <array>
#include <cstdarg>
#include <cstdio>
#include <optional>
#include <vector>

#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>
#include <rocksdb/env.h>
#include <rocksdb/listener.h>
#include <rocksdb/table.h>
#include <rocksdb/version.h>

#include "proto/trace.h"
#include "storage/env/posix_env.h"
#include "storage/raw_bytes.h"
#include "storage/rocksdb/private_file_system.h"

namespace troupe::storage {
namespace {

// Replaces the file LOG. After a line for which that had no space, RocksDB 7.8 aborts at the next.
class trace_logger final : public rocksdb::Logger {
 public:
  trace_logger() : Logger(rocksdb::WARN_LEVEL) {}

  using Logger::Logv;
  void LogHeader(const char* /*format*/, va_list /*arguments*/) override {}
  [[gnu::format(printf, 2, 0)]] void Logv(const char* format, va_list arguments) override {
    std::array<char, 512> line{};
    std::vsnprintf(line.data(), line.size(), format, arguments);
    TROUPE_EVENT(debug) << "RocksDB: " << line.data();
  }
};

// On a full disk RocksDB would wait for space, and since 8.8 so would a write that it has stalled.
class final_errors final : public rocksdb::EventListener {
 public:
  void OnBackgroundError(rocksdb::BackgroundErrorReason /*reason*/,
                         rocksdb::Status* error) override {
    TROUPE_EVENT(warn) << "a database has failed: " << error->ToString();
    *error = rocksdb::Status(*error, std::max(error->severity(), rocksdb::Status::kFatalError));
  }
  void OnErrorRecoveryBegin(rocksdb::BackgroundErrorReason /*reason*/, rocksdb::Status /*error*/,
                            bool* recovers) override {
    *recovers = false;
  }
};

bool mentions(const rocksdb::Status& status, const std::string& text) {
  return absl::StrContains(status.ToString(), text);
}

rocksdb::Status newer_format(const std::string& evidence) {
  return rocksdb::Status::NotSupported(
      absl::StrCat("a newer RocksDB wrote it, or one with more features (", evidence,
                   "). This program has RocksDB ", rocksdb::GetRocksVersionAsString(),
                   ": use a build with the RocksDB that wrote it"));
}

// The format version of a table, if that is 6 or later. Such footers have a second magic number,
// which tells them from an earlier footer with a corrupt version.
std::optional<uint32_t> later_table_format(rocksdb::FileSystem& files, const std::string& path) {
  constexpr size_t footer_size = 53;
  constexpr size_t magic_offset = 1;
  constexpr size_t version_offset = 41;
  constexpr uint32_t second_magic = 0x007a'003e;
  uint64_t size = 0;
  std::unique_ptr<rocksdb::FSRandomAccessFile> file;
  std::array<char, footer_size> buffer{};
  rocksdb::Slice footer;
  const bool read =
      files.GetFileSize(path, {}, &size, nullptr).ok() && size >= footer_size &&
      files.NewRandomAccessFile(path, {}, &file, nullptr).ok() &&
      file->Read(size - footer_size, footer_size, {}, &footer, buffer.data(), nullptr).ok();
  if (!read || footer.size() != footer_size) return std::nullopt;
  const auto bytes = footer.ToStringView();
  if (raw_from<uint32_t>(bytes.substr(magic_offset)) != second_magic) return std::nullopt;
  return raw_from<uint32_t>(bytes.substr(version_offset));
}

bool supports_table_format(uint32_t version) {
  rocksdb::BlockBasedTableOptions table;
  table.format_version = version;
  const std::unique_ptr<rocksdb::TableFactory> factory(rocksdb::NewBlockBasedTableFactory(table));
  return factory->ValidateOptions({}, {}).ok();
}

// The tables of `db`, or without one all that are in its directory.
std::vector<std::string> table_names(rocksdb::Env& env, const std::string& path, rocksdb::DB* db) {
  std::vector<std::string> names;
  if (db != nullptr) {
    std::vector<rocksdb::LiveFileMetaData> tables;
    db->GetLiveFilesMetaData(&tables);
    for (const auto& table : tables) names.push_back(table.relative_filename);
  } else if (env.GetChildren(path, &names).ok()) {
    std::erase_if(names, [](const auto& name) { return !name.ends_with(".sst"); });
  }
  return names;
}

rocksdb::Status check_table_formats(rocksdb::Env& env, const std::string& path, rocksdb::DB* db) {
  for (const auto& name : table_names(env, path, db)) {
    const auto version = later_table_format(*env.GetFileSystem(), absl::StrCat(path, "/", name));
    if (version && !supports_table_format(*version))
      return newer_format(absl::StrCat(name, " has table format ", *version));
  }
  return rocksdb::Status::OK();
}

// RocksDB decodes a record of the manifest only if its checksum is right.
bool is_newer_manifest(const rocksdb::Status& status) {
  return mentions(status, "VersionEdit: unknown tag") ||
         mentions(status, "custom field not supported");
}

}  // namespace

rocksdb::Options common_rocksdb_options() {
  // It is never destroyed, since a database may be open when the process exits.
  static auto* const private_env =
      rocksdb::NewCompositeEnv(std::make_shared<private_file_system>()).release();
  rocksdb::Options o;
  o.env = private_env;
  o.info_log = std::make_shared<trace_logger>();
  o.listeners = {std::make_shared<final_errors>()};
  o.max_bgerror_resume_count = 0;
  o.stats_dump_period_sec = o.stats_persist_period_sec = 0;
  return o;
}

rocksdb::Status open_rocksdb_database(rocksdb::Options options, const std::string& path,
                                      std::unique_ptr<rocksdb::DB>& db) {
#if ROCKSDB_MAJOR >= 10
  auto opened = rocksdb::DB::Open(options, path, &db);
#else
  // Nothing reads the OPTIONS file, so a database must work without space for it.
  options.fail_if_options_file_error = false;
  rocksdb::DB* raw = nullptr;
  auto opened = rocksdb::DB::Open(options, path, &raw);
  db.reset(raw);
#endif
  // Of an error in writing the OPTIONS file, RocksDB keeps only the text.
  if (!opened.IsNoSpace() && mentions(opened, rocksdb::Status::NoSpace().ToString()))
    return rocksdb::Status::NoSpace(opened.ToString());
  if (opened.IsNotSupported() || is_newer_manifest(opened)) return newer_format(opened.ToString());
  if (!opened.ok() && !opened.IsCorruption()) return opened;
  // Success proves little: with a limit on open files, RocksDB has read only some of the tables.
  auto formats = check_table_formats(*options.env, path, db.get());
  if (formats.ok()) return opened;
  db = nullptr;
  return formats;
}

uint64_t free_bytes_at(rocksdb::FileSystem& files, const std::string& dir) {
  uint64_t free = 0;
  if (!files.GetFreeSpace(dir, {}, &free, nullptr).ok()) return UINT64_MAX;
  return free == 0 && reports_no_size(dir) ? UINT64_MAX : free;
}

}  // namespace troupe::storage
