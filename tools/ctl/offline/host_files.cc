#include "tools/ctl/offline/host_files.h"

#include <algorithm>
#include <filesystem>
#include <memory>
#include <vector>

#include "absl/strings/str_cat.h"
#include "actors/entities/program/keys.h"
#include "actors/hosts/host_survey.h"
#include "actors/hosts/known_hosts.h"
#include "actors/hosts/last_announcement.h"
#include "storage/engine_check.h"
#include "storage/env/files.h"
#include "storage/groups/host_directory.h"
#include "storage/on_disk.h"
#include "storage/try.h"
#include "tools/ctl/groups/host_backup.h"
#include "tools/ctl/groups/host_commands.h"
#include "tools/ctl/offline/recover_command.h"
#include "tools/ctl/offline/volume.h"
#include "troupe/proto/host.pb.h"

namespace troupe::tools {
namespace {

std::string group_dir(const std::string& host_dir, const std::string& group) {
  return absl::StrCat(storage::groups_of(host_dir), "/", group);
}

absl::StatusOr<std::shared_ptr<storage::group_storage>> open_host(storage::env& files,
                                                                  const std::string& dir) {
  TROUPE_TRY_LET(const auto id, storage::read_host_id(files, dir));
  return storage::open_groups(files, {.dir = dir, .host = id});
}

// Closing the host moves its journal into the groups' files, which tools read.
absl::StatusOr<std::vector<proto::Group>> read_live_groups(storage::env& files,
                                                           const std::string& dir) {
  TROUPE_TRY_LET(const auto host, open_host(files, dir));
  TROUPE_TRY_LET(auto live, read_catalog(*host));
  std::erase_if(live, [](const auto& record) { return record.state() != proto::Group::LIVE; });
  return live;
}

// On a read-only mount the journal stays as it is, and each group says if that matters.
absl::StatusOr<std::vector<std::string>> names_in_host(const std::string& dir) {
  const auto files = env_for_reading(dir);
  if (is_read_only(dir)) return storage::make_posix_env()->list_dirs(storage::groups_of(dir));
  TROUPE_TRY_LET(const auto groups, read_live_groups(*files, dir));
  std::vector<std::string> names(groups.size());
  std::ranges::transform(groups, names.begin(), [](const auto& g) { return g.name(); });
  return names;
}

exit_code report_host(const choices& chosen, node_id host, const std::string& dir, size_t groups) {
  const auto advice = hand_over_dir(dir);
  return print_result(
      chosen, {{"node", host.value}, {"groups", groups}, {"data_dir", dir}},
      absl::StrCat("host ", host.value, " is the only member of ", groups,
                   " groups: start it, and start the other hosts empty, with --troupe.join\n"
                   "if you place replicas by hand, give all hosts one --troupe.cluster instead, "
                   "and `ctl add-host` each\n"
                   "timers and tasks wait until you run `ctl release`; `ctl held` lists them\n",
                   advice));
}

// -- restore --------------------------------------------------------------------------------------

// The host is made in this directory below DATA_DIR, which may be a mount point.
constexpr char staging_dir[] = "restoring";
// In the order in which they are moved up. No host starts with a part of them.
constexpr const char* host_parts[] = {"catalog",
                                      "groups",
                                      storage::journal_file,
                                      storage::empty_journal_marker,
                                      storage::host_record_file,
                                      storage::host_identity_file};

// Begins anew after an interruption. As for a node, lost+found and hidden names do not count.
absl::Status begin_restore(storage::env& files, const std::string& dir) {
  TROUPE_TRY_LET(const bool is_unfinished,
                 storage::has_file(files, dir, storage::restoring_marker));
  std::error_code error;
  if (is_unfinished && !is_host_dir(dir)) {
    note_step(/*may_have_changed=*/true);
    std::filesystem::remove_all(absl::StrCat(dir, "/", staging_dir), error);
    for (const auto* part : host_parts)
      if (!error) std::filesystem::remove_all(absl::StrCat(dir, "/", part), error);
    return absl::ErrnoToStatus(error.value(), "empty " + dir);
  }
  TROUPE_TRY_LET(const auto names, files.list(dir));
  TROUPE_TRY_LET(const auto dirs, files.list_dirs(dir));
  // The place of the entities' databases may be a link or a mount point, and is only a cache.
  const auto is_data = [](const auto& name) { return name != "entity-store"; };
  const auto counts = [&](const auto& name) {
    return is_data(name) && name != "lost+found" && name[0] != '.';
  };
  if (std::ranges::any_of(names, is_data) || std::ranges::any_of(dirs, counts))
    return absl::FailedPreconditionError(dir + ": it is not empty");
  const auto marker = absl::StrCat(dir, "/", storage::restoring_marker);
  TROUPE_TRY(files.open(marker, storage::open_mode::create).status());
  note_step(/*may_have_changed=*/true);
  return files.sync_dir(dir);
}

// The new id keeps managed hosts of the old cluster from taking this one for theirs.
absl::Status begin_new_cluster(storage::group_storage& host) {
  proto::HostRecord record;
  *record.mutable_cluster_map() = cluster_map_with_id(storage::draw_incarnation());
  return host.put_host_record(record.SerializeAsString());
}

// Without a record, the program would create a shard that the backup lacks, and it would be empty.
absl::Status record_lost_shards(const backup_list& list, storage::group_storage& host) {
  proto::Group record;
  for (const auto& g : list.groups)
    if (entity_detail::shards_of_kind(g.kind) != 0) record.set_kind(g.kind);
  record.set_generation(1);
  record.set_state(proto::Group::REMOVED);
  record.set_erased(true);
  for (size_t i = 0; i < entity_detail::shards_of_kind(record.kind()); ++i) {
    record.set_name(entity_detail::group_of_shard(i));
    if (std::ranges::count(list.missing, record.name()) != 0)
      TROUPE_TRY(host.put(record.name(), record.SerializeAsString()));
  }
  return absl::OkStatus();
}

absl::Status make_host(storage::env& files, const std::string& backup, const backup_list& list,
                       const std::string& dir, const founder& who, const choices& chosen) {
  size_t number = 0;
  for (const auto& g : list.groups) {
    show_step(++number, list.groups.size(), g.name, "restoring");
    TROUPE_TRY(
        restore_group(files, backup_file_of(backup, g.name), group_dir(dir, g.name), who, chosen));
  }
  const storage::group_storage_options options{dir, who.id, storage::draw_incarnation()};
  TROUPE_TRY_LET(const auto host, storage::open_groups(files, options));
  for (const auto& g : list.groups) {
    proto::Group record;
    record.set_name(g.name);
    record.set_kind(g.kind);
    record.set_generation(g.generation);
    TROUPE_TRY(host->put(g.name, record.SerializeAsString()));
  }
  TROUPE_TRY(record_lost_shards(list, *host));
  return begin_new_cluster(*host);
}

absl::Status finish_restore(storage::env& files, const std::string& dir) {
  const auto staging = absl::StrCat(dir, "/", staging_dir);
  for (const auto* part : host_parts) {
    TROUPE_TRY(files.rename(absl::StrCat(staging, "/", part), absl::StrCat(dir, "/", part)));
    TROUPE_TRY(files.sync_dir(staging));
    TROUPE_TRY(files.sync_dir(dir));
  }
  TROUPE_TRY(files.remove(staging));
  TROUPE_TRY(files.remove(absl::StrCat(dir, "/", storage::restoring_marker)));
  return files.sync_dir(dir);
}

// -- recover --------------------------------------------------------------------------------------

// The other hosts, the first members and the system group are those of the old cluster.
absl::Status forget_others(storage::env& files, const std::string& dir,
                           std::vector<proto::Group> recovered) {
  TROUPE_TRY_LET(const auto host, open_host(files, dir));
  for (auto& record : recovered) {
    record.clear_first();
    record.clear_origin();
    TROUPE_TRY(host->put(record.name(), record.SerializeAsString()));
  }
  TROUPE_TRY_LET(auto catalog, read_catalog(*host));
  for (auto& record : catalog) {
    if (record.name() != system_group) continue;
    record.set_state(proto::Group::REMOVED);
    record.set_is_name_only(false);
    TROUPE_TRY(host->put(record.name(), record.SerializeAsString()));
  }
  return begin_new_cluster(*host);
}

}  // namespace

bool is_host_dir(const std::string& dir) {
  std::error_code none;
  return std::filesystem::exists(absl::StrCat(dir, "/", storage::host_identity_file), none);
}

bool is_group_dir(const std::string& dir) {
  const auto groups = std::filesystem::path(dir).parent_path();
  return groups.filename() == "groups" && is_host_dir(groups.parent_path());
}

absl::StatusOr<exit_code> verify_groups(
    const std::string& dir,
    absl::FunctionRef<exit_code(const std::string& path, const std::string& group)> verify_one) {
  const bool is_backup = is_host_backup(dir);
  backup_list list;
  std::vector<std::string> names;
  if (is_backup) {
    TROUPE_TRY_LET(list, read_backup_list(dir));
    for (const auto& g : list.groups) names.push_back(g.name);
  } else {
    TROUPE_TRY_LET(names, names_in_host(dir));
  }
  auto worst = done;
  size_t number = 0;
  for (const auto& name : names) {
    show_step(++number, names.size(), name, "verifying");
    worst = std::max(
        worst, verify_one(is_backup ? backup_file_of(dir, name) : group_dir(dir, name), name));
  }
  if (!list.missing.empty()) return absl::DataLossError(text_of_missing(list));
  return worst;
}

command_result restore_host(const std::string& backup, const std::string& dir, const founder& who,
                            const choices& chosen) {
  TROUPE_TRY_LET(const auto list, read_backup_list(backup));
  if (!list.missing.empty() && !chosen.yes)
    return say(refused, text_of_missing(list) + "; --yes restores the other groups");
  TROUPE_TRY_LET(const auto files, env_for_writing(dir, chosen.owner));
  TROUPE_TRY(files->create_dirs(dir));
  TROUPE_TRY_LET(const auto lock, files->lock_dir(dir));
  TROUPE_TRY(begin_restore(*files, dir));
  auto status = make_host(*files, backup, list, absl::StrCat(dir, "/", staging_dir), who, chosen);
  if (status.ok()) status = finish_restore(*files, dir);
  if (!status.ok()) return say(unknown, absl::StrCat(status.message(), "; run the command again"));
  return report_host(chosen, who.id, dir, list.groups.size());
}

command_result recover_host(const std::string& dir, const std::string& address,
                            const choices& chosen) {
  TROUPE_TRY_LET(const auto files, env_for_writing(dir, chosen.owner));
  TROUPE_TRY_LET(const auto id, storage::read_host_id(*files, dir));
  TROUPE_TRY_LET(auto groups, read_live_groups(*files, dir));
  std::erase_if(groups, [](const auto& g) { return g.name() == system_group; });
  print_note(absl::StrCat(
      "This makes host ", id.value, " the only member of its ", groups.size(),
      " groups.\n- Writes that it lacks are lost, acknowledged or not.\n"
      "- No other host may ever run with its old data again. But if this directory is a "
      "copy, the original cluster may go on.\n"));
  if (!chosen.yes && !confirmed(id.value))
    return say(refused, "nothing was changed; --yes does not ask");
  std::vector<proto::Group> recovered;
  bool has_changed = false;
  {
    TROUPE_TRY_LET(const auto lock, files->lock_dir(dir));
    auto each = chosen;
    each.yes = each.quiet = true;
    size_t number = 0;
    for (const auto& g : groups) {
      show_step(++number, groups.size(), g.name(), "recovering");
      const auto code = recover_dir(*files, group_dir(dir, g.name()), address, each);
      if (code == done) recovered.push_back(g);
      has_changed |= code != refused;
    }
  }
  if (!has_changed) return say(refused, "no group is recovered");
  if (const auto status = forget_others(*files, dir, recovered); !status.ok())
    return say(unknown, absl::StrCat(status.message(), "; run the command again"));
  if (recovered.size() == groups.size()) return report_host(chosen, id, dir, recovered.size());
  return say(unknown, absl::StrCat("only ", recovered.size(), " of ", groups.size(),
                                   " groups are recovered"));
}

}  // namespace troupe::tools
