#include "storage/engine_check.h"

#include <algorithm>
#include <filesystem>
#include <optional>

#include <absl/strings/str_cat.h>

#include "storage/identity.h"

namespace troupe::storage {
namespace {

bool can_read(env& files, const std::string& dir, const char* name) {
  return files.open(absl::StrCat(dir, "/", name), open_mode::reading).ok();
}

// The host whose journal may hold writes to the group in `dir`. The path is followed by its text,
// since `dir` may not exist yet, and by the file system, since it may be a symbolic link.
std::optional<std::string> journaling_host_of(env& files, const std::string& dir) {
  const std::string above = dir + "/../..";
  std::string by_text = std::filesystem::path(above).lexically_normal().string();
  if (by_text.size() > 1 && by_text.ends_with('/')) by_text.pop_back();
  for (const auto& host : {by_text, above})
    if (can_read(files, host, host_identity_file) && can_read(files, host, journal_file) &&
        !can_read(files, host, empty_journal_marker))
      return host;
  return std::nullopt;
}

bool host_runs(env& files, const std::string& host) {
  return absl::IsFailedPrecondition(files.lock_dir(host).status());
}

absl::Status journal_not_empty(const std::string& dir, const std::string& host) {
  return absl::FailedPreconditionError(
      absl::StrCat("data directory ", dir, " belongs to the host in ", host,
                   ", whose journal is not empty: start the host and stop it cleanly first, "
                   "with free space on its disk"));
}

}  // namespace

absl::Status check_engine(env& files, const std::string& dir, engine mine) {
  if (can_read(files, dir, host_identity_file))
    return absl::FailedPreconditionError(
        absl::StrCat("data directory ", dir, " belongs to a host of many groups, not to one node"));
  const auto host = journaling_host_of(files, dir);
  if (!host) return check_content(files, dir, mine);
  if (!host_runs(files, *host)) return journal_not_empty(dir, *host);
  return absl::FailedPreconditionError(
      absl::StrCat("data directory ", dir, " is in use by the host in ", *host, ": stop it first"));
}

absl::Status check_no_replay(env& files, const std::string& dir) {
  const auto host = journaling_host_of(files, dir);
  return host && !host_runs(files, *host) ? journal_not_empty(dir, *host) : absl::OkStatus();
}

absl::Status check_content(env& files, const std::string& dir, engine mine) {
  const auto holds_any = [&](const std::string& of, auto&& wanted) {
    const auto names = files.list(of);
    return names.ok() && std::ranges::any_of(*names, wanted);
  };
  const auto unfinished = [&](const char* advice) {
    return absl::FailedPreconditionError(
        absl::StrCat("data directory ", dir,
                     " is incomplete: ctl is at work there or was interrupted; ", advice));
  };
  if (holds_any(dir, [](const auto& name) { return name == restoring_marker; }))
    return unfinished("run `ctl restore` again");
  if (holds_any(dir, [](const auto& name) { return name == installing_marker; }))
    return unfinished("`ctl recover` completes it");
  if (mine == engine::files &&
      holds_any(absl::StrCat(dir, "/", rocksdb_dir_name), [](const auto&) { return true; }))
    return absl::FailedPreconditionError(
        absl::StrCat("data directory ", dir, " was written by the engine on RocksDB"));
  if (mine == engine::rocksdb && holds_any(dir, [](const auto& name) {
        return name == identity_file || name == unfinished_identity_file;
      }))
    return absl::FailedPreconditionError(
        absl::StrCat("data directory ", dir, " was written by the engine on files"));
  return absl::OkStatus();
}

}  // namespace troupe::storage
