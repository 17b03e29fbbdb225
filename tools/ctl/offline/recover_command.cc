#include "tools/ctl/offline/recover_command.h"

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "actors/operations/join/new_cluster.h"
#include "actors/protocol/log/log_join.h"
#include "proto/text_of.h"
#include "storage/offline/verify.h"
#include "storage/on_disk.h"
#include "storage/try.h"
#include "tools/ctl/common/member_words.h"
#include "tools/ctl/common/progress.h"
#include "tools/ctl/offline/host_files.h"
#include "tools/ctl/offline/recovery.h"
#include "tools/ctl/offline/volume.h"

namespace troupe::tools {
namespace {

exit_code report(storage::env& files, const remains& r, const std::string& dir,
                 const std::string& address, const choices& chosen) {
  const auto old = storage::find_old_content(files, dir).value_or("");
  const auto advice = hand_over_dir(dir);
  const auto next_step = is_group_dir(dir) ? "start its host, and `ctl add-replica` the others\n"
                                           : how_to_start(r.node.value, dir, address);
  return print_result(chosen,
                      {{"node", r.node.value},
                       {"address", address},
                       {"last", text_of(r.last)},
                       {"commands", r.commands},
                       {"members", text_of(r.members)},
                       {"data_dir", dir},
                       {"put_aside", old}},
                      absl::StrCat("node ", r.node.value, " is a cluster of its own: ", next_step,
                                   "the old files are in ", old, "\n", advice));
}

// When a node starts, it repairs a corrupt segment of its log, but no other corrupt file.
absl::string_view way_forward(const absl::Status& damage) {
  return absl::StrContains(damage.message(), ".segment at offset ")
             ? ". Start its node once: it quarantines the corrupt part of the log, and repairs the "
               "log from other nodes. If no other node has the entries, run `recover` again"
             : ". Nothing can be recovered from this directory. Try the directory of another node "
               "or a copy of this one, or make a new cluster from a backup with `ctl restore`";
}

// Completes a recovery that was confirmed and then interrupted.
exit_code complete(storage::env& files, const std::string& dir, const choices& chosen) {
  const auto lock = files.lock_dir(dir);
  if (!lock.ok()) return say_why(lock.status());
  if (const auto s = storage::finish_refounding(files, dir); !s.ok())
    return explain_refounding(files, dir, {}, s);
  if (chosen.quiet) return done;
  const auto advice = hand_over_dir(dir);
  return print_result(chosen, {{"data_dir", dir}, {"completed", true}},
                      absl::StrCat("an earlier recovery of ", dir,
                                   " was interrupted, and is complete now\n", advice));
}

// Makes the log and the snapshot that it continues one history, and reads that.
absl::StatusOr<remains> read_history(storage::durable_storage& log,
                                     const storage::snapshot_store* snapshots) {
  TROUPE_TRY_LET(const auto beginning, find_beginning(log, snapshots));
  if (!beginning.lost.empty()) return absl::DataLossError(beginning.lost);
  TROUPE_TRY(join_checked(log, beginning.newest));
  return read_remains(log, log.owner().node, beginning.newest);
}

constexpr char without_snapshots[] =
    "- The directory has no snapshots/, so its node cannot skip indices: FENCING TOKENS MAY "
    "REPEAT.\n  If the node does support snapshots, create that directory first.\n";

exit_code refuse(const absl::Status& why) {
  return say(refused, absl::StrCat(why.message(), absl::IsDataLoss(why) ? way_forward(why) : ""));
}

// By an earlier run of the command for all groups, which was interrupted.
bool is_recovered(storage::env& files, const std::string& dir, const remains& r,
                  const std::string& address) {
  const auto& nodes = r.members.nodes();
  return storage::find_old_content(files, dir) && nodes.size() == 1 && nodes.contains(r.node) &&
         (address.empty() || nodes.at(r.node).address == address);
}

// An empty `address` keeps the node's old one.
exit_code recover_at(storage::env& files, const std::string& dir, std::string address,
                     const choices& chosen) {
  // The directory is locked from here on, so no node can start in it.
  const auto log = storage::open_for_verification(files, dir);
  if (!log.ok()) return refuse(log.status());
  if (const auto s = check_movable(files, dir); !s.ok()) return refuse(s);
  const auto snapshots = storage::open_snapshots_if_any(files, dir);
  if (!snapshots.ok()) return refuse(snapshots.status());
  const auto found = read_history(**log, snapshots->get());
  if (!found.ok()) return refuse(found.status());
  if (chosen.quiet && is_recovered(files, dir, *found, address)) return done;
  if (!chosen.quiet) print_note(explanation(*found, dir) + (*snapshots ? "" : without_snapshots));
  if (!chosen.yes && !confirmed(found->node.value)) return say(refused, "nothing was changed");
  const auto seed_end =
      *snapshots ? index_for_new_cluster(found->last.index, chosen.after_index, absl::Now())
                 : log_index();
  if (!seed_end.ok()) return say_why(seed_end.status());
  if (address.empty()) address = found->members.nodes().at(found->node).address;
  auto how = new_cluster(*found, address, *seed_end, storage::draw_incarnation());
  how.record = record_of(*found, dir, absl::Now());
  progress shown("recovers", progress::in_logs::lines);
  how.progress = [&](byte_count so_far) { shown.show(so_far.value, 0); };
  const auto made = storage::refound(files, **log, dir, how);
  shown.finish();
  if (!made.ok()) return explain_refounding(files, dir, how, made);
  return chosen.quiet ? done : report(files, *found, dir, address, chosen);
}

}  // namespace

exit_code recover_dir(storage::env& files, const std::string& dir, const std::string& address,
                      const choices& chosen) {
  if (storage::refounding_interrupted(files, dir).value_or(false))
    return complete(files, dir, chosen);
  return recover_at(files, dir, address, chosen);
}

exit_code explain_refounding(storage::env& files, const std::string& dir,
                             const storage::refounding& how, const absl::Status& why) {
  if (storage::refounding_interrupted(files, dir).value_or(false))
    return say(unknown, absl::StrCat(why.message(), "; the new files are there, but `ctl recover ",
                                     dir, "` must complete the directory"));
  const auto now = storage::read_identity(files, dir).value_or(std::nullopt);
  if (now && now->incarnation == how.incarnation)
    return say(unknown, absl::StrCat(why.message(),
                                     "; the new directory is complete, but may not be durable"));
  return say(refused, why.message());
}

command_result recover(words args, const choices& chosen) {
  TROUPE_TRY_LET(const auto address, args.size() > 1 ? parse_address(args[1]) : std::string());
  TROUPE_TRY_LET(const auto dir, resolve_dir(args[0]));
  if (is_host_dir(dir)) return recover_host(dir, address, chosen);
  TROUPE_TRY_LET(const auto files, env_for_writing(dir, chosen.owner));
  return recover_dir(*files, dir, address, chosen);
}

}  // namespace troupe::tools
