#include "tools/ctl/groups/host_backup.h"

#include <filesystem>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "actors/groups/routing.h"
#include "actors/status/json_text.h"
#include "storage/env/files.h"
#include "storage/env/posix_env.h"
#include "storage/groups/group_storage.h"
#include "storage/try.h"
#include "tools/ctl/backup/backup.h"
#include "tools/ctl/backup/backup_source.h"
#include "tools/ctl/groups/host_commands.h"

namespace troupe::tools {
namespace {

constexpr char unfinished_list_file[] = "/groups.json.part";

// A kind may be any bytes.
std::string text_of_list(const backup_list& list) {
  auto groups = nlohmann::json::array();
  for (const auto& g : list.groups)
    groups.push_back(
        {{"name", g.name}, {"kind", absl::CEscape(g.kind)}, {"generation", g.generation}});
  return json_text(
             {{"version", backup_list::version}, {"groups", groups}, {"missing", list.missing}}) +
         "\n";
}

// The leader's replica has every write. A stale backup takes the one that has applied most.
node_id source_of(const host_survey& group) {
  node_id best = group.leader();
  if (best) return best;
  for (const auto& [host, reply] : group.replies)
    if (const auto* r = group.at(host); r != nullptr && r->failure().empty())
      if (!best || r->applied() > group.at(best)->applied()) best = host;
  return best;
}

exit_code save_group(session& s, const all_groups& found, const std::string& dir,
                     const std::string& name) {
  const auto host = source_of(found.groups.at(name));
  auto node = host && storage::check_group_name(name).ok()
                  ? s.node.connect_to(found.known.at(host), s.chosen.patience, host)
                  : absl::NotFoundError("no host that answers runs a replica");
  if (!node.ok()) return say_why(node.status());
  node->select(id_of_group(name));
  session of_group{*std::move(node), s.chosen};
  of_group.chosen.quiet = true;
  return save_backup(of_group, backup_file_of(dir, name));
}

absl::Status write_list(storage::env& files, storage::file& to, const std::string& dir,
                        const backup_list& list) {
  TROUPE_TRY(to.write(0, text_of_list(list)));
  TROUPE_TRY(to.sync());
  TROUPE_TRY(files.rename(to.path(), dir + backup_list::file));
  return files.sync_dir(dir);
}

command_result back_up_hosts(session& s, const std::string& dir) {
  if (dir == standard_stream)
    return say(usage, "a backup of all groups is a directory; name one group with --group");
  TROUPE_TRY(check_backup_file(dir));
  TROUPE_TRY_LET(const auto found, survey_hosts(s));
  const auto files = storage::make_posix_env();
  TROUPE_TRY(files->create_dirs(dir));
  TROUPE_TRY_LET(const auto to,
                 files->open(dir + unfinished_list_file, storage::open_mode::create));
  backup_list list;
  size_t number = 0;
  for (const auto& [name, group] : found.groups) {
    show_step(++number, found.groups.size(), name, "saving");
    const auto record = group.newest().value_or(proto::Group());
    if (save_group(s, found, dir, name) == done)
      list.groups.push_back({name, record.kind(), record.generation()});
    else
      list.missing.push_back(name);
  }
  if (const auto written = write_list(*files, *to, dir, list); !written.ok())
    return say(unknown, written.message());
  print_result(s.chosen, {{"groups", list.groups.size()}, {"missing", list.missing}},
               absl::StrCat(dir, " has ", list.groups.size(), " of ", number, " groups\n"));
  if (list.missing.empty()) return done;
  return say(degraded, text_of_missing(list));
}

}  // namespace

std::string text_of_missing(const backup_list& list) {
  return "the backup lacks " + absl::CHexEscape(absl::StrJoin(list.missing, ", "));
}

bool is_host_backup(const std::string& dir) {
  std::error_code none;
  return std::filesystem::exists(dir + backup_list::file, none) ||
         std::filesystem::exists(dir + unfinished_list_file, none);
}

absl::StatusOr<action> parse_host_backup(words args) {
  return [dir = args[0]](session& s) { return back_up_hosts(s, dir); };
}

}  // namespace troupe::tools
