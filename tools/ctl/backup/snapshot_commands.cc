// Commands that make and copy snapshots, and purge the log.
#include <filesystem>
#include <thread>
#include <utility>
#include <variant>

#include <nlohmann/json.hpp>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "storage/try.h"
#include "tools/ctl/backup/backup.h"
#include "tools/ctl/backup/backup_source.h"
#include "tools/ctl/common/admin.h"
#include "tools/ctl/common/command.h"
#include "tools/ctl/common/progress.h"

namespace troupe::tools {
namespace {

exit_code explain_here(session& s, const std::optional<admin_reply>& reply) {
  if (!reply)
    return say(
        unknown,
        "timeout: no answer in time; the command may or may not take effect: check with `status`");
  if (reply->code == raft_errc::outcome_unknown)
    return say(unknown, absl::StrCat(reply->why, "; check with `status`"));
  return explain(s, reply);
}

exit_code report_index(session& s, node_id who, log_index index, const char* key,
                       absl::string_view text) {
  return print_result(s.chosen, {{"node_id", who.value}, {key, index.value}},
                      absl::StrCat("node ", who.value, text, index.value, "\n"));
}

bool has_erased(const status& before, const status& now) {
  return now.erased && now.erased >= before.applied;
}

// Has the node make a snapshot, however long it takes. Returns its last index, or an exit code.
std::variant<log_index, exit_code> make(session& s, const snapshot_now& order) {
  const node_id who = order.who;
  const auto before = status_of_member(s, who);
  const auto reply = ask_cluster(s, order);
  if (reply && reply->code == raft_errc::none) return reply->at.index;
  if (!reply || reply->code != raft_errc::outcome_unknown) return explain_here(s, reply);
  auto now = status_of_member(s, who);
  const auto is_at_work = [&] { return now && (now->making || (order.erases && now->is_erasing)); };
  for (progress shown("taking a snapshot"); is_at_work(); now = status_of_member(s, who)) {
    if (now->making) shown.show(now->making.bytes, now->making.size);
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
  }
  if (!before || !now) return explain_here(s, reply);
  const bool is_made = order.erases ? has_erased(*before, *now) : now->snapshot > before->snapshot;
  if (is_made) return now->snapshot;
  if (!order.erases) return explain_here(s, reply);
  return say(refused, absl::StrCat("node ", who.value,
                                   " has not removed erased data; see its log, and try again"));
}

exit_code on_snapshot(session& s, node_id who) {
  const auto before = status_of_member(s, who);
  const auto end = make(s, {who, /*erases=*/true});
  if (const auto* failed = std::get_if<exit_code>(&end)) return *failed;
  if (const auto now = status_of_member(s, who); before && now && !has_erased(*before, *now))
    say(done, "erased data stays on the disk: the order has reached a release before 0.8.0");
  return report_index(s, who, std::get<log_index>(end), "snapshot_index",
                      " has a snapshot up to entry ");
}

absl::StatusOr<action> parse_purge(words args) {
  TROUPE_TRY_LET(const auto who, parse_id(args[0]));
  uint64_t index = 0;
  if (!absl::SimpleAtoi(args[1], &index) || index == 0)
    return absl::InvalidArgumentError(absl::StrCat("'", args[1], "' is not the index of an entry"));
  return [who, index](session& s) {
    const auto reply = ask_cluster(s, purge_now{who, log_index(index)});
    if (!reply || reply->code != raft_errc::none) return explain_here(s, reply);
    return report_index(s, who, reply->at.index, "purged_index", "'s log begins after entry ");
  };
}

// A node learns only from a leader which entries are committed, so after a restart it applies none.
std::string unapplied_text(const status& node, log_index applied) {
  if (node.last <= applied) return "";
  return absl::StrCat("; its log has ", node.last.value - applied.value,
                      " more entries that it has not applied. To save them too, stop the node and "
                      "copy its data directory: `ctl recover` makes a cluster of the copy");
}

// The entry up to which the backup must go. Waits until the node has applied it.
absl::StatusOr<log_index> required_end(session& s, const status& node) {
  if (s.chosen.stale) {
    if (node.applied) return node.applied;
    return absl::UnavailableError("the node has applied nothing" + unapplied_text(node, {}));
  }
  const auto committed = confirmed_index(s);
  if (!committed)
    return absl::UnavailableError(
        "no leader with a quorum answers; try again, or save what this node has with "
        "`backup --stale`");
  const auto has_all = [&](const auto& now) { return now && now->applied >= *committed; };
  const auto last = ask_until(
      s, [&] { return status_of(s); }, has_all);
  if (has_all(last)) return *committed;
  return absl::UnavailableError(
      absl::StrCat("the node has applied ", last ? last->applied.value : 0, " of ",
                   committed->value, " entries; ask another node, or try again later"));
}

void report_backup(const choices& chosen, const std::string& file, log_index last, uint64_t size) {
  if (chosen.quiet) return;
  const bool piped = file == standard_stream;
  nlohmann::ordered_json fields{{"snapshot_index", last.value}, {"bytes", size}};
  if (chosen.stale) fields["stale"] = true;
  const auto text = chosen.json
                        ? fields.dump() + "\n"
                        : absl::StrCat(piped ? "the backup" : file, " has the state up to entry ",
                                       last.value, ", ", size, " bytes\n");
  if (piped)
    print_note(text);
  else
    print(text);
}

enum class file_format { backup, rdb };

// Without --stale, the backup has every write that was acknowledged when the command started.
exit_code back_up(session& s, const std::string& file, file_format format) {
  if (const auto checked = check_backup_file(file); !checked.ok())
    return say(absl::IsInvalidArgument(checked) ? usage : refused, checked.message());
  const auto known = status_of(s);
  if (!known) return say(refused, no_status);
  const auto required = required_end(s, *known);
  if (!required.ok()) return say(refused, required.status().message());
  auto end = make(s, {known->id});
  // A snapshot that was already under way may lack some of that. The next one does not.
  if (const auto* upto = std::get_if<log_index>(&end); upto && *upto < *required)
    end = make(s, {known->id});
  if (const auto* failed = std::get_if<exit_code>(&end)) return *failed;
  const bool converts = format == file_format::rdb;
  const auto copied =
      converts ? export_snapshot(s, file, known->time_offset) : copy_snapshot(s, file);
  if (!copied.ok()) return say(refused, copied.status().message());
  std::error_code ignored;
  report_backup(s.chosen, file, copied->last.index,
                converts ? std::filesystem::file_size(file, ignored) : copied->size);
  if (!s.chosen.stale) return done;
  return say(done, absl::StrCat("this stale backup of node ", known->id.value,
                                " may lack acknowledged writes",
                                unapplied_text(*known, copied->last.index)));
}

absl::StatusOr<action> parse_backup(words args) {
  return [file = args[0]](session& s) { return save_backup(s, file); };
}

absl::StatusOr<action> parse_export(words args) {
  if (args[0] == standard_stream)
    return absl::InvalidArgumentError("FILE: an export needs a place on a disk, not stdout");
  return [file = args[0]](session& s) { return back_up(s, file, file_format::rdb); };
}

}  // namespace

exit_code save_backup(session& s, const std::string& file) {
  return back_up(s, file, file_format::backup);
}

std::span<const command> snapshot_commands() {
  static constexpr command all[] = {
      {"backup FILE|-", parse_backup, "writes a backup; - is stdout"},
      {"export FILE", parse_export, "writes the keys to an RDB file of Redis"},
      {"snapshot ID", with_id<on_snapshot>,
       "has this node take a snapshot, and remove erased data"},
      {"purge ID INDEX", parse_purge, "has this node purge its log up to INDEX"},
  };
  return all;
}

}  // namespace troupe::tools
