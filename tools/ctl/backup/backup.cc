#include "tools/ctl/backup/backup.h"

#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <filesystem>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/str_cat.h"
#include "storage/durable/vote_file.h"
#include "storage/env/posix_env.h"
#include "storage/identity.h"
#include "storage/snapshots/snapshot_file.h"
#include "storage/try.h"
#include "tools/ctl/backup/backup_source.h"
#include "tools/ctl/common/progress.h"
#include "tools/node/kv/rdb/export.h"

namespace troupe::tools {
namespace {

absl::Status verify_stream(storage::snapshot_reader& from) { return from.verify(); }

// Gives each piece of the node's snapshot to `store`, with its offset, while `consume` reads it.
absl::StatusOr<snapshot_name> receive(
    session& s, absl::FunctionRef<absl::Status(uint64_t, std::string_view)> store,
    absl::FunctionRef<absl::Status(storage::snapshot_reader&)> consume = verify_stream) {
  progress shown("copies");
  backup_request next;
  const auto fetch = [&]() -> absl::StatusOr<std::string> {
    auto piece = s.node.ask<backup_reply>(next, s.chosen.patience);
    if (!piece)
      return absl::UnavailableError(
          "timeout: no answer in time, or the snapshot was replaced meanwhile and its node started "
          "again; try again");
    TROUPE_TRY(store(next.offset, piece->bytes));
    next = {piece->of, next.offset + piece->bytes.size()};
    shown.show(next.offset, piece->of.size);
    return std::move(piece->bytes);
  };
  TROUPE_TRY_LET(const auto from, storage::open_snapshot_stream("the node's snapshot", fetch));
  TROUPE_TRY(consume(*from));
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
  TROUPE_TRY_LET(const auto copy, storage::snapshot_reader::open(files, path));
  if (copy->name() != name)
    return absl::DataLossError(
        absl::StrCat(path, ": the copy is not what the node sent; try again"));
  return copy->verify();
}

class state_in_stream final : public snapshot_source {
 public:
  explicit state_in_stream(storage::snapshot_reader& from) : from_(from) {}

  // A seed has log entries beside its state, which only a node can apply.
  absl::StatusOr<std::string> next() override {
    if (!from_.meta().seed_state) return from_.next();
    return absl::UnavailableError("the node has only the snapshot of its restore; try again");
  }

 private:
  storage::snapshot_reader& from_;
};

}  // namespace

absl::Status rename_durably(storage::env& files, const std::string& from, const std::string& to) {
  TROUPE_TRY(files.rename(from, to));
  note_step(/*may_have_changed=*/true);
  const auto dir = std::filesystem::path(to).parent_path().string();
  return files.sync_dir(dir.empty() ? "." : dir);
}

absl::Status check_outside_data_dirs(const std::string& path) {
  std::error_code none;
  auto dir = std::filesystem::weakly_canonical(path, none);
  while (dir.has_relative_path()) {
    dir = dir.parent_path();
    if (std::filesystem::exists(dir / storage::identity_file, none) &&
        std::filesystem::exists(dir / storage::vote_file_name, none))
      return absl::FailedPreconditionError(
          path + ": that is in the data directory of a node; choose another place");
  }
  return absl::OkStatus();
}

absl::Status check_backup_file(const std::string& file) {
  std::error_code none;
  if (file.empty()) return absl::InvalidArgumentError("FILE: it is empty");
  if (file == standard_stream)
    return ::isatty(STDOUT_FILENO) == 0
               ? absl::OkStatus()
               : absl::InvalidArgumentError("stdout is a terminal; redirect it");
  if (std::filesystem::exists(file, none))
    return absl::FailedPreconditionError(absl::StrCat(file, ": it already exists"));
  return check_outside_data_dirs(file);
}

absl::Status write_new_file(const std::string& file, const file_filler& fill) {
  const auto files = storage::make_posix_env(storage::sync_mode::always);
  std::error_code none;
  const auto part = file + ".part";
  std::filesystem::remove(part, none);  // of an earlier try
  TROUPE_TRY_LET(const auto to, files->open(part, storage::open_mode::create));
  absl::Cleanup discard = [&] { std::filesystem::remove(part, none); };
  TROUPE_TRY(fill(*files, part, *to));
  TROUPE_TRY(to->sync());
  TROUPE_TRY(rename_durably(*files, part, file));
  std::move(discard).Cancel();
  return absl::OkStatus();
}

absl::StatusOr<snapshot_name> copy_snapshot(session& s, const std::string& file) {
  if (file == standard_stream) return receive(s, write_to_stdout);
  absl::StatusOr<snapshot_name> name;
  const auto fill = [&](storage::env& files, const std::string& part, storage::file& to) {
    name = receive(s, [&](uint64_t at, std::string_view bytes) { return to.write(at, bytes); });
    return name.ok() ? verify_copy(files, part, *name) : name.status();
  };
  TROUPE_TRY(write_new_file(file, fill));
  return name;
}

absl::StatusOr<snapshot_name> export_snapshot(session& s, const std::string& file,
                                              std::chrono::milliseconds time_offset) {
  const auto scratch = file + ".exporting", part = scratch + "/part";
  std::error_code error;
  std::filesystem::remove_all(scratch, error);  // of an earlier try
  if (::mkdir(scratch.c_str(), S_IRWXU) != 0) return absl::ErrnoToStatus(errno, "make " + scratch);
  const absl::Cleanup tidy_up = [&] { std::filesystem::remove_all(scratch, error); };
  const auto keep_nothing = [](uint64_t, std::string_view) { return absl::OkStatus(); };
  const auto convert = [&](storage::snapshot_reader& from) {
    state_in_stream state(from);
    return kv::export_rdb(state, scratch, part, /*stop=*/nullptr, time_offset);
  };
  TROUPE_TRY_LET(const auto name, receive(s, keep_nothing, convert));
  TROUPE_TRY(rename_durably(*storage::make_posix_env(storage::sync_mode::always), part, file));
  return name;
}

}  // namespace troupe::tools
