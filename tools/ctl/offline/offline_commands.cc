// Commands about the data directory of a node that is not running.
#include <filesystem>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "actors/operations/status/json_text.h"
#include "actors/protocol/log/log_join.h"
#include "actors/protocol/messages/membership_codec.h"
#include "proto/text_of.h"
#include "storage/offline/verify.h"
#include "storage/snapshots/snapshot_store.h"
#include "storage/try.h"
#include "tools/ctl/backup/backup_source.h"
#include "tools/ctl/common/command.h"
#include "tools/ctl/common/progress.h"
#include "tools/ctl/groups/host_backup.h"
#include "tools/ctl/offline/host_files.h"
#include "tools/ctl/offline/recover_command.h"
#include "tools/ctl/offline/restore_command.h"
#include "tools/ctl/offline/volume.h"

namespace troupe::tools {
namespace {

// 0 clean, 1 repaired from its own copies, 2 corrupt, 3 could not be read.
enum verdict { clean = 0, mended = 1, damaged = 2, not_seen = 3 };

constexpr byte_count chunk = MiB(8);

// Prints why the directory could not be verified.
exit_code explain_status(const absl::Status& why) {
  const bool lost = absl::IsDataLoss(why) || absl::IsUnimplemented(why);
  return say(static_cast<exit_code>(lost ? damaged : not_seen), why.message());
}

// Checks that the newest snapshot is intact and that the log continues from it. Returns its last
// index.
absl::StatusOr<log_index> verify_snapshot(storage::env& files, const std::string& dir,
                                          storage::log_storage& log) {
  TROUPE_TRY_LET(const auto store, storage::open_snapshots_if_any(files, dir));
  if (store && store->damaged()) return absl::DataLossError(store->damaged()->why);
  const auto newest = store ? store->newest_meta() : std::nullopt;
  if (newest) {
    TROUPE_TRY_LET(const auto from, store->read());
    TROUPE_TRY(from->verify());
  }
  TROUPE_TRY(check_joint(log, newest));
  return newest ? newest->last.last.index : log_index();
}

// `group` is empty unless the result is one of several.
void print_verdict(const std::string& group, const choices& chosen, nlohmann::json fields,
                   const std::string& text) {
  if (!group.empty()) fields["group"] = group;
  const auto label = group.empty() ? "" : absl::CHexEscape(group) + ": ";
  print_result(chosen, fields, label + text + "\n");
}

exit_code verify_dir(const std::string& dir, const choices& chosen, const std::string& group = {}) {
  const auto files = env_for_reading(dir);
  const auto found = storage::open_for_verification(*files, dir);
  if (!found.ok()) return explain_status(found.status());
  auto& s = **found;
  if (const auto lost = s.lost())
    return say(
        static_cast<exit_code>(damaged),
        absl::StrCat(lost->where, "; the log was truncated there and ends at ",
                     text_of(s.tail().last),
                     "; its node waits until it has repaired the log from other nodes up to ",
                     text_of(lost->last)));
  const auto snapshot = verify_snapshot(*files, dir, s);
  if (!snapshot.ok()) return explain_status(snapshot.status());
  if (!s.refusal().ok()) say(done, s.refusal().message());
  const auto voted = text_of(s.saved_vote());
  const auto* repair = is_read_only(dir) ? "can be repaired: " : "repaired: ";
  print_verdict(
      group, chosen,
      {{"node", s.owner().node.value},
       {"vote", voted},
       {"purged", s.purged().last.index.value},
       {"snapshot", snapshot->value},
       {"last", text_of(s.tail().last)},
       {"repaired", s.repaired()}},
      absl::StrCat("node ", s.owner().node.value, ", vote ", voted,
                   *snapshot ? absl::StrCat(", snapshot up to ", snapshot->value) : "",
                   ", entries ", s.purged().last.index.next().value, " to ", text_of(s.tail().last),
                   ": ", s.repaired().empty() ? "clean" : absl::StrCat(repair, s.repaired())));
  return static_cast<exit_code>(s.repaired().empty() ? clean : mended);
}

exit_code verify_backup(const std::string& file, const choices& chosen,
                        const std::string& group = {}) {
  const auto opened = open_backup(file);
  if (!opened.ok()) return explain_status(opened.status());
  auto& backup = **opened;
  progress shown("verifies");
  const auto whole =
      backup.verify([&] { return shown.show(backup.position(), backup.size()), true; });
  if (whole.ok()) shown.show(backup.size(), backup.size());
  shown.finish();
  if (!whole.ok()) return explain_status(whole);
  const auto& last = backup.meta().last.last;
  const auto members =
      text_of(decode_membership(backup.meta().membership).value_or(core::membership()));
  print_verdict(group, chosen,
                {{"snapshot_index", last.index.value},
                 {"last", text_of(last)},
                 {"members", members},
                 {"bytes", backup.size()}},
                absl::StrCat("backup of ", members, " up to ", text_of(last), ", ", backup.size(),
                             " bytes: clean"));
  return done;
}

command_result verify(words args, const choices& chosen) {
  const auto& path = args[0];
  std::error_code missing;
  const bool is_dir = path != standard_stream && std::filesystem::is_directory(path, missing);
  if (!is_dir) return verify_backup(path, chosen);
  const bool is_backup = is_host_backup(path);
  if (!is_backup && !is_host_dir(path)) return verify_dir(path, chosen);
  const auto worst = verify_groups(path, [&](const std::string& one, const std::string& group) {
    return is_backup ? verify_backup(one, chosen, group) : verify_dir(one, chosen, group);
  });
  return worst.ok() ? *worst : explain_status(worst.status());
}

const char* word_for(batch_kind kind) {
  switch (kind) {
    case batch_kind::commands:
      return "commands";
    case batch_kind::membership:
      return "members";
    case batch_kind::version:
      return "version";
    case batch_kind::blank:
      break;
  }
  return "blank";
}

// Prints one line for the batch.
void print_batch(const batch& b, bool json) {
  std::string members;
  if (b.kind() == batch_kind::membership)
    if (const auto m = decode_membership(*b.entries().begin())) members = text_of(*m);
  if (json)
    print(json_text({{"first", b.first_index().value},
                     {"last", text_of(b.last())},
                     {"kind", word_for(b.kind())},
                     {"bytes", b.bytes().size()},
                     {"checksum", absl::StrCat(absl::Hex(b.checksum(), absl::kZeroPad16))},
                     {"members", members}}) +
          "\n");
  else
    print(absl::StrCat(b.first_index().value, "..", text_of(b.last()), " ", word_for(b.kind()), " ",
                       b.bytes().size(), " bytes ", absl::Hex(b.checksum(), absl::kZeroPad16),
                       members.empty() ? "" : " ", members, "\n"));
}

command_result dump_log(words args, const choices& chosen) {
  const auto& dir = args[0];
  const auto files = env_for_reading(dir);
  const auto found = storage::open_for_verification(*files, dir);
  // The log is corrupt. People still want to see the batches that are intact.
  if (absl::IsDataLoss(found.status()))
    storage::visit_intact(*files, dir, [&](const batch_ptr& b) {
      print_batch(*b, chosen.json);
    }).IgnoreError();
  if (!found.ok()) return explain_status(found.status());
  auto& s = **found;
  for (auto at = s.purged().last.index.next(); at <= s.tail().last.index;) {
    const auto some = s.read(at, chunk);
    if (!some.ok()) return explain_status(some.status());
    for (const auto& b : *some) print_batch(*b, chosen.json);
    at = some->back()->last_index().next();
  }
  return done;
}

}  // namespace

std::span<const command> offline_commands() {
  static constexpr command all[] = {
      {"verify DATA_DIR|FILE|-", verify, "checks a data directory or a backup"},
      {"log DATA_DIR", dump_log, "prints each intact batch of the log"},
      {"recover DATA_DIR [HOST:PORT]", recover, "creates a new cluster from the directory"},
      {"restore FILE|- DATA_DIR ID=HOST:PORT", restore, "creates a new cluster from a backup"},
      {"trace LOG…", trace_requests, "converts log files into a trace of requests"},
  };
  return all;
}

}  // namespace troupe::tools
