#include "tools/ctl/backup.h"

#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <filesystem>

#include "absl/strings/str_cat.h"
#include "storage/env/posix_env.h"
#include "storage/snapshots/snapshot_file.h"
#include "storage/try.h"
#include "tools/ctl/backup_source.h"
#include "tools/ctl/data_dirs.h"
#include "tools/ctl/progress.h"

namespace troupe::tools {
namespace {

// Gives each piece of the node's snapshot to `store`, with its offset, and verifies it on the way.
absl::StatusOr<snapshot_name> receive(
    session& s, absl::FunctionRef<absl::Status(uint64_t, std::string_view)> store) {
  progress shown("copies");
  backup_request next;
  const auto fetch = [&]() -> absl::StatusOr<std::string> {
    auto piece = s.node.ask<backup_reply>(next, s.chosen.patience);
    if (!piece)
      return absl::UnavailableError(
          "no answer in time, or the snapshot was replaced meanwhile and its node started again; "
          "try again");
    TROUPE_TRY(store(next.offset, piece->bytes));
    next = {piece->of, next.offset + piece->bytes.size()};
    shown.show(next.offset, piece->of.size);
    return std::move(piece->bytes);
  };
  TROUPE_TRY_LET(const auto from, open_backup_stream("the node's snapshot", fetch));
  TROUPE_TRY(from->verify());
  return next.of;
}

// Unlike print(), this fails when the reader has gone: it did not get the backup.
absl::Status write_to_stdout(uint64_t /*offset*/, std::string_view bytes) {
  if (std::fwrite(bytes.data(), 1, bytes.size(), stdout) == bytes.size() &&
      std::fflush(stdout) == 0)
    return absl::OkStatus();
  return absl::ErrnoToStatus(errno, "write to stdout");
}

absl::Status verify_copy(storage::env& files, const std::string& path, const snapshot_name& name) {
  const auto copy = storage::snapshot_reader::open(files, path);
  if (!copy.ok()) return copy.status();
  if ((*copy)->name() != name)
    return absl::DataLossError(
        absl::StrCat(path, ": the copy is not what the node sent; try again"));
  return (*copy)->verify();
}

}  // namespace

absl::Status check_backup_file(const std::string& file) {
  std::error_code none;
  if (file.empty()) return absl::InvalidArgumentError("FILE: it is empty");
  if (file == standard_stream)
    return ::isatty(STDOUT_FILENO) == 0
               ? absl::OkStatus()
               : absl::InvalidArgumentError("stdout is a terminal; redirect it");
  if (std::filesystem::exists(file, none))
    return absl::FailedPreconditionError(absl::StrCat(file, ": it is there already"));
  if (is_below_data_dir(file))
    return absl::FailedPreconditionError(
        absl::StrCat(file, ": that is in the data directory of a node; choose another place"));
  return absl::OkStatus();
}

absl::StatusOr<snapshot_name> copy_snapshot(session& s, const std::string& file) {
  if (file == standard_stream) return receive(s, write_to_stdout);
  const auto files = storage::make_posix_env(storage::sync_mode::always);
  std::error_code none;
  const auto part = file + ".part";
  std::filesystem::remove(part, none);  // of an earlier try
  auto to = files->open(part, storage::open_mode::create);
  if (!to.ok()) return to.status();
  auto name =
      receive(s, [&](uint64_t at, std::string_view bytes) { return (*to)->write(at, bytes); });
  absl::Status end = name.status();
  if (end.ok()) end = (*to)->sync();
  if (end.ok()) end = verify_copy(*files, part, *name);
  if (end.ok()) end = files->rename(part, file);
  if (end.ok()) {
    const auto dir = std::filesystem::path(file).parent_path().string();
    end = files->sync_dir(dir.empty() ? "." : dir);
  }
  if (end.ok()) return name;
  std::filesystem::remove(part, none);
  return end;
}

}  // namespace troupe::tools
