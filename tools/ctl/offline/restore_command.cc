#include "tools/ctl/offline/restore_command.h"

#include <filesystem>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "actors/entities/program/keys.h"
#include "actors/operations/join/member_list.h"
#include "actors/operations/join/new_cluster.h"
#include "storage/groups/host_directory.h"
#include "storage/on_disk.h"
#include "storage/snapshots/snapshot_file.h"
#include "storage/try.h"
#include "tools/ctl/backup/backup.h"
#include "tools/ctl/backup/backup_source.h"
#include "tools/ctl/common/progress.h"
#include "tools/ctl/groups/host_backup.h"
#include "tools/ctl/offline/host_files.h"
#include "tools/ctl/offline/recover_command.h"
#include "tools/ctl/offline/recovery.h"
#include "tools/ctl/offline/volume.h"
#include "tools/flags/address.h"

namespace troupe::tools {
namespace {

absl::StatusOr<founder> parse_founder(const std::string& text) {
  const auto parse_host = [](absl::string_view address) { return complete_address(address); };
  TROUPE_TRY_LET(const auto one, parse_members({&text, 1}, parse_host));
  return founder{one.begin()->first, one.begin()->second};
}

absl::StatusOr<storage::refounding> plan_restore(const founder& who, const std::string& file,
                                                 const storage::snapshot_meta& backup,
                                                 const choices& chosen) {
  return troupe::plan_restore(who.id, who.address, backup, file, chosen.after_index,
                              storage::draw_incarnation());
}

// Either mistake would give a healthy group without its data.
absl::Status check_fits_host(storage::env& files, const std::filesystem::path& backup,
                             const std::filesystem::path& dir, node_id id) {
  TROUPE_TRY_LET(const auto host, storage::read_host_id(files, dir.parent_path().parent_path()));
  if (host != id)
    return absl::FailedPreconditionError(
        absl::StrCat("that is a directory of host ", host.value, ", not of host ", id.value));
  const auto is_shard = [](const std::string& name) {
    for (size_t shard = 0; shard < entity_detail::max_shards; ++shard)
      if (name == entity_detail::group_of_shard(shard)) return true;
    return false;
  };
  if (!is_shard(dir.filename()) || !is_shard(backup.stem()) || backup.stem() == dir.filename())
    return absl::OkStatus();
  return absl::FailedPreconditionError(absl::StrCat(
      "by its name, that is the backup of another shard than ", dir.filename().string()));
}

std::string next_step(const founder& who, const std::filesystem::path& dir) {
  if (!is_group_dir(dir)) return how_to_start(who.id.value, dir, who.address);
  return absl::StrCat("remove the group if it exists; then `ctl create-group ",
                      dir.filename().string(), " KIND ", who.id.value, "`\n");
}

exit_code report_restored(const founder& who, const std::string& dir, log_index end,
                          const choices& chosen) {
  const auto advice = hand_over_dir(dir);
  return print_result(
      chosen, {{"node", who.id.value}, {"snapshot_index", end.value}, {"data_dir", dir}},
      absl::StrCat("node ", who.id.value, " is a cluster of its own with all up to entry ",
                   end.value, ": ", next_step(who, dir), advice));
}

}  // namespace

absl::Status restore_group(storage::env& files, const std::string& file, const std::string& dir,
                           const founder& who, const choices& chosen) {
  TROUPE_TRY_LET(const auto backup, open_backup(file));
  TROUPE_TRY_LET(auto how, plan_restore(who, file, backup->meta(), chosen));
  progress shown("restores", progress::in_logs::lines);
  how.progress = [&](byte_count) { shown.show(backup->position(), backup->size()); };
  return storage::found_with_backup(files, *backup, dir, who.id, how);
}

command_result restore(words args, const choices& chosen) {
  TROUPE_TRY_LET(const auto who, parse_founder(args[2]));
  TROUPE_TRY_LET(const auto dir, resolve_dir(args[1]));
  TROUPE_TRY(check_outside_data_dirs(dir));
  if (std::error_code none;
      args[0] != standard_stream && std::filesystem::is_directory(args[0], none))
    return restore_host(args[0], dir, who, chosen);
  TROUPE_TRY_LET(const auto files, env_for_writing(dir, chosen.owner));
  if (is_group_dir(dir)) TROUPE_TRY(check_fits_host(*files, args[0], dir, who.id));
  TROUPE_TRY_LET(const auto backup, open_backup(args[0]));
  const auto& end = backup->meta().last.last;
  TROUPE_TRY_LET(auto how, plan_restore(who, args[0], backup->meta(), chosen));
  progress shown("restores", progress::in_logs::lines);
  how.progress = [&](byte_count) { shown.show(backup->position(), backup->size()); };
  const auto made = storage::found_with_backup(*files, *backup, dir, who.id, how);
  if (made.ok()) shown.show(backup->size(), backup->size());
  shown.finish();
  return made.ok() ? report_restored(who, dir, end.index, chosen)
                   : explain_refounding(*files, dir, how, made);
}

}  // namespace troupe::tools
