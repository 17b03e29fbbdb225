#include "tools/ctl/groups/host_backup.h"

#include <algorithm>
#include <filesystem>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "actors/entities/program/keys.h"
#include "actors/hosts/last_announcement.h"
#include "actors/operations/status/json_text.h"
#include "storage/env/files.h"
#include "storage/env/posix_env.h"
#include "storage/groups/group_storage.h"
#include "storage/try.h"
#include "tools/ctl/backup/backup.h"
#include "tools/ctl/backup/backup_source.h"
#include "tools/ctl/common/admin.h"
#include "tools/ctl/groups/call_pauses.h"
#include "tools/ctl/groups/group_commands.h"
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

absl::StatusOr<session> connect_to_group(session& s, const all_groups& found,
                                         const std::string& name) {
  const auto host = found.groups.contains(name) ? source_of(found.groups.at(name)) : node_id();
  if (!host || !storage::check_group_name(name).ok())
    return absl::NotFoundError("no host that answers runs a replica");
  TROUPE_TRY_LET(auto of_group, session_at(s, found, name, host));
  of_group.chosen.quiet = true;
  return of_group;
}

// Saves the groups one by one, and lists them.
class group_saver {
 public:
  group_saver(session& s, all_groups found, std::string dir)
      : session_(s), found_(std::move(found)), dir_(std::move(dir)) {}

  backup_list save_all() {
    const auto shards = shard_names();
    std::vector<std::string> others;
    // A restored cluster has other hosts, and makes a new system group.
    for (const auto& [name, group] : found_.groups)
      if (std::ranges::find(shards, name) == shards.end() && name != system_group)
        others.push_back(name);
    count_ = shards.size() + others.size();
    if (session_.chosen.stale && !shards.empty()) {
      say(done, "a stale backup pauses no calls, so it may have half of a call between entities");
      for (const auto& name : shards) save(name);
    } else {
      save_shards(shards);
    }
    for (const auto& name : others) save(name);
    return std::move(list_);
  }

 private:
  proto::Group record_of(const std::string& name) const {
    const auto group = found_.groups.find(name);
    return group != found_.groups.end() ? group->second.newest().value_or(proto::Group())
                                        : proto::Group();
  }

  // Also those of which no replica answers.
  std::vector<std::string> shard_names() const {
    size_t count = 0;
    for (const auto& [name, group] : found_.groups)
      count = std::max(count, entity_detail::shards_of_kind(record_of(name).kind()));
    std::vector<std::string> names;
    while (names.size() < count) names.push_back(entity_detail::group_of_shard(names.size()));
    return names;
  }

  // All are paused before the first is saved, and until the last is.
  void save_shards(const std::vector<std::string>& names) {
    if (names.empty()) return;
    call_pauses pauses(session_, found_.known);
    std::vector<std::string> paused;
    for (const auto& name : names) {
      const auto added = record_of(name).name().empty()
                             ? absl::NotFoundError("no host that answers runs a replica")
                             : pauses.add(name);
      (added.ok() ? paused : list_.missing).push_back(name);
      if (!added.ok()) say(refused, absl::StrCat(name, ": ", added.message()));
    }
    for (const auto& name : paused) save(name);
    if (pauses.end()) return;
    say(refused,
        "calls between entities may have run while their shards were saved, since a pause ran out; "
        "repeat the backup");
    for (const auto& g : std::exchange(list_.groups, {})) list_.missing.push_back(g.name);
  }

  void save(const std::string& name) {
    show_step(list_.groups.size() + list_.missing.size() + 1, count_, name, "saving");
    constexpr int max_attempts = 5;
    for (int attempt = 1; !try_to_save(name); ++attempt) {
      if (attempt == max_attempts || !may_succeed_now(name, attempt))
        return list_.missing.push_back(name);
      say(done, absl::CHexEscape(name) + " has a leader, so it is saved again");
    }
    const auto record = record_of(name);
    list_.groups.push_back({name, record.kind(), record.generation()});
  }

  bool try_to_save(const std::string& name) {
    auto group = connect_to_group(session_, found_, name);
    if (!group.ok()) say_why(group.status());
    return group.ok() && save_backup(*group, backup_file_of(dir_, name)) == done;
  }

  // Looks for all groups again, since others may have left the same host. Each move or failover
  // that ends a copy begins a new term. A lost connection does not, so the first attempt is
  // repeated also with the same leader.
  bool may_succeed_now(const std::string& name, int attempts) {
    const auto term = [&] {
      const auto& group = found_.groups[name];
      return group.leader() ? group.at(group.leader())->term() : 0;
    };
    const auto before = attempts == 1 ? 0 : term();
    const auto look = [&] {
      found_ = survey_all({caller_by(session_.node), found_.known, session_.chosen.patience});
      return term();
    };
    return ask_until(session_, look, [](uint64_t now) { return now != 0; }) > before;
  }

  session& session_;
  all_groups found_;
  const std::string dir_;
  backup_list list_;
  size_t count_ = 0;
};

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
  note_step(/*may_have_changed=*/true);
  TROUPE_TRY_LET(const auto to,
                 files->open(dir + unfinished_list_file, storage::open_mode::create));
  const auto list = group_saver(s, found, dir).save_all();
  const auto number = list.groups.size() + list.missing.size();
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
