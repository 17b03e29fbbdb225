// `ctl import`: writes the keys of an RDB file to the cluster.
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <utility>

#include <nlohmann/json.hpp>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "storage/try.h"
#include "tools/ctl/common/admin.h"
#include "tools/ctl/common/progress.h"
#include "tools/ctl/keys/bulk_writer.h"
#include "tools/node/kv/format/entry.h"
#include "tools/node/kv/rdb/read_file.h"

namespace troupe::tools {
namespace {

using command_words = std::span<const std::string_view>;

// Both passes call this, so what it refuses is refused before anything is written.
absl::StatusOr<std::string> entry_for(uint64_t database, command_words command,
                                      std::chrono::milliseconds time_offset) {
  if (database >= kv::database_count)
    return absl::UnimplementedError(absl::StrCat("not supported: database ", database));
  std::string entry;
  kv::encode(kv::op::call, 0, command, entry);
  if (time_offset.count() != 0) kv::put_time_offset(time_offset.count(), entry);
  kv::put_in_database(static_cast<uint8_t>(database), entry);
  return entry;
}

// Returns what it has skipped.
absl::StatusOr<kv::rdb::extensions> read_with_progress(const char* what, std::string_view file,
                                                       const choices& chosen,
                                                       kv::rdb::file_sink sink) {
  constexpr uint64_t step = 64 << 10;
  progress shown(what, progress::in_logs::lines);
  uint64_t next = step;
  const auto pass_on = [&](const kv::rdb::origin& at, command_words command) {
    if (at.bytes_read >= next) {
      shown.show(at.bytes_read, file.size());
      next = at.bytes_read + step;
    }
    return sink(at, command);
  };
  kv::rdb::extensions skipped;
  TROUPE_TRY(
      kv::rdb::read_file(file, pass_on, chosen.skip_functions_and_modules ? &skipped : nullptr));
  shown.show(file.size(), file.size());
  return skipped;
}

std::string summary(const choices& chosen, uint64_t keys, uint64_t expired,
                    const kv::rdb::extensions& skipped) {
  nlohmann::ordered_json fields{{"keys", keys}, {"expired", expired}};
  auto text =
      absl::StrCat("keys imported: ", keys, "; left out because they have expired: ", expired);
  const auto add = [&](const char* field, const char* label, uint64_t count) {
    fields[field] = count;
    absl::StrAppend(&text, "; ", label, " skipped: ", count);
  };
  if (chosen.skip_functions_and_modules) {
    add("skipped_function_libraries", "function libraries", skipped.function_libraries);
    add("skipped_module_keys", "keys of modules", skipped.module_keys);
    add("skipped_module_records", "other records of modules", skipped.module_records);
  }
  return (chosen.json ? fields.dump() : text) + "\n";
}

// In milliseconds. It decides which keys have expired: the clock of this machine may be wrong.
absl::StatusOr<int64_t> date_of_cluster(session& s, const status& known) {
  std::string query;
  kv::encode(kv::op::time, 0, {}, query);
  read request{.id = request_id(1), .mode = read_mode::linearizable};
  request.queries.add(query);
  const auto o = ask_for_outcome(s, request);
  std::vector<std::string> lines;
  if (o && o->results.size() == 1) lines = absl::StrSplit(std::string(*o->results.begin()), "\r\n");
  int64_t seconds = 0, microseconds = 0;
  if (lines.size() < 5 || !absl::SimpleAtoi(lines[2], &seconds) ||
      !absl::SimpleAtoi(lines[4], &microseconds))
    return absl::UnavailableError("no leader with a quorum answers; nothing happened");
  return 1000 * (seconds - known.time_offset.count()) + microseconds / 1000;
}

// A new cluster switches to its version a moment after its first election.
absl::StatusOr<status> status_for_import(session& s, machine_version needed) {
  const auto fits = [&](const auto& now) { return now && now->machine.version >= needed; };
  const auto known = ask_until(
      s, [&] { return status_of(s); }, fits);
  if (fits(known)) return *known;
  if (!known) return absl::FailedPreconditionError(no_status);
  return absl::FailedPreconditionError(absl::StrCat("the node has not switched to machine version ",
                                                    needed.value, "; see `health` and `versions`"));
}

exit_code import_keys(session& s, std::string_view file, machine_version needed) {
  const auto known = status_for_import(s, needed);
  const auto now = known.ok() ? date_of_cluster(s, *known) : known.status();
  if (!now.ok()) return say(refused, now.status().message());
  bulk_writer writer(s, *known);
  if (const auto opened = writer.open(); !opened.ok()) return say(refused, opened.message());
  uint64_t keys = 0, expired = 0, last = 0;
  absl::Status written;  // apart from the file's errors: it is not about the key that was read last
  const auto write = [&](const kv::rdb::origin& at, command_words command) -> absl::Status {
    const bool skips = at.expires && *at.expires < *now;
    if (std::exchange(last, at.number) != at.number) ++(skips ? expired : keys);
    if (skips) return absl::OkStatus();
    TROUPE_TRY_LET(auto entry, entry_for(at.database, command, known->time_offset));
    return written = writer.add(std::move(entry));
  };
  const auto decoded = read_with_progress("imports", file, s.chosen, write);
  if (written.ok()) written = decoded.ok() ? writer.flush() : decoded.status();
  if (!written.ok())
    return say(unknown,
               absl::StrCat("the import is incomplete, and can be repeated: ", written.message()));
  print(summary(s.chosen, keys, expired, *decoded));
  return done;
}

// A whole regular file, of which only what was read lately takes memory. It stays mapped until ctl
// exits, and nobody may cut it meanwhile.
absl::StatusOr<std::string_view> map_file(const std::string& path) {
  // A named pipe would block here.
  const int file = ::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK);
  if (file < 0) return absl::ErrnoToStatus(errno, "open " + path);
  const absl::Cleanup close = [file] { ::close(file); };
  struct stat about = {};
  if (::fstat(file, &about) != 0) return absl::ErrnoToStatus(errno, "stat " + path);
  if (!S_ISREG(about.st_mode)) return absl::FailedPreconditionError(path + ": not a regular file");
  const auto size = static_cast<size_t>(about.st_size);
  if (size == 0) return std::string_view();
  void* const start = ::mmap(nullptr, size, PROT_READ, MAP_PRIVATE, file, 0);
  if (start == MAP_FAILED) return absl::ErrnoToStatus(errno, "map " + path);
  ::madvise(start, size, MADV_SEQUENTIAL);
  return std::string_view(static_cast<const char*>(start), size);
}

exit_code import_file(session& s, const std::string& path) {
  const auto file = map_file(path);
  if (!file.ok()) return say(refused, file.status().message());
  machine_version needed(1);
  const auto check = [&](const kv::rdb::origin& at, command_words command) {
    if (command[0] == "hsetex") needed = machine_version(2);
    return entry_for(at.database, command, {}).status();
  };
  const auto checked = read_with_progress("checks", *file, s.chosen, check);
  if (checked.ok()) return import_keys(s, *file, needed);
  return say(refused,
             absl::StrCat(path, ": ", checked.status().message(), "; nothing was written"));
}

}  // namespace

absl::StatusOr<action> parse_import(words args) {
  if (args[0] == "-")
    return absl::InvalidArgumentError("FILE: it is read twice, so it cannot be stdin");
  return [path = args[0]](session& s) { return import_file(s, path); };
}

}  // namespace troupe::tools
