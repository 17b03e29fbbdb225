#include "storage/offline/refound.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "storage/engine_check.h"
#include "storage/env/files.h"
#include "storage/offline/reseal.h"
#include "storage/offline/seed_writer.h"
#include "storage/try.h"

namespace troupe::storage {
namespace {

// Earlier versions built the directory as <dir>.recovering with this file, and exchanged the two.
constexpr char unfinished_record[] = "RECOVERED.new";
constexpr byte_count chunk = MiB(8);

// The snapshot before a log whose beginning was purged.
absl::StatusOr<std::unique_ptr<snapshot_reader>> beginning_of(env& files, durable_storage& log,
                                                              const std::string& dir) {
  TROUPE_TRY_LET(const auto snapshots, snapshot_store::open(files, snapshots_of(dir)));
  const auto& newest = snapshots->newest();
  if (!newest || newest->meta.last.last.index < log.purged().last.index)
    return absl::FailedPreconditionError(absl::StrCat("the log begins after entry ",
                                                      log.purged().last.index.value,
                                                      ", and no snapshot has what was before"));
  return snapshots->read();
}

absl::Status copy_log(durable_storage& from, const refounding& how, durable_storage& to) {
  TROUPE_TRY(to.append({{how.first}}));
  while (to.tail().last.index < from.tail().last.index) {
    TROUPE_TRY_LET(const auto some, from.read(to.tail().last.index.next(), chunk));
    std::vector<batch_ptr> resealed;
    log_tail end = to.tail();
    for (const auto& b : some) {
      resealed.push_back(reseal(*b, how.leader, end));
      end = resealed.back()->tail();
    }
    TROUPE_TRY(to.append(resealed));
    TROUPE_TRY(to.sync());
  }
  return absl::OkStatus();
}

// At least one of `snapshot` and `log` is given.
absl::Status write_directory(env& files, snapshot_reader* snapshot, durable_storage* log,
                             const durable_options& where, const refounding& how) {
  TROUPE_TRY_LET(const auto made, durable_storage::open(files, where));
  if (snapshot != nullptr || how.seed_end) {
    TROUPE_TRY_LET(const auto store, snapshot_store::open(files, snapshots_of(where.dir)));
    TROUPE_TRY(begin_with_seed({snapshot, log}, how, *store, *made));
  } else {
    TROUPE_TRY(copy_log(*log, how, *made));
  }
  // The vote comes after the first entry: a node that votes earlier has joined another node's log.
  TROUPE_TRY(made->save_vote({how.leader, true}));
  TROUPE_TRY_LET(const auto record,
                 files.open(where.dir + "/" + recovered_file, open_mode::create));
  TROUPE_TRY(record->write(0, how.record));
  return record->sync();
}

}  // namespace

absl::StatusOr<bool> refounding_interrupted(env& files, const std::string& dir) {
  TROUPE_TRY_LET(const bool exchanged, has_file(files, dir, unfinished_record));
  return exchanged ? true : install_interrupted(files, dir);
}

absl::Status finish_refounding(env& files, const std::string& dir) {
  TROUPE_TRY_LET(const bool exchanged, has_file(files, dir, unfinished_record));
  if (!exchanged) return finish_install(files, dir);
  if (const auto old = dir + ".recovering"; files.list(old).ok()) {
    TROUPE_TRY(files.rename(old, put_aside(dir)));
    TROUPE_TRY(files.sync_dir(dir + "/.."));
  }
  TROUPE_TRY(files.rename(dir + "/" + unfinished_record, dir + "/" + recovered_file));
  return files.sync_dir(dir);
}

absl::Status refound(env& files, durable_storage& old, const std::string& dir,
                     const refounding& how, const log_options& log) {
  std::unique_ptr<snapshot_reader> snapshot;
  if (old.purged().last) {
    TROUPE_TRY_LET(snapshot, beginning_of(files, old, dir));
  }
  return replace_content(files, dir, [&](const std::string& in) {
    return write_directory(files, snapshot.get(), &old,
                           {in, old.owner().node, how.incarnation, log}, how);
  });
}

absl::Status found_with_backup(env& files, snapshot_reader& backup, const std::string& dir,
                               node_id node, const refounding& how) {
  TROUPE_TRY(check_no_replay(files, dir));
  const bool was_missing = absl::IsNotFound(files.list(dir).status());
  TROUPE_TRY(files.create_dirs(dir));
  auto status = fill_empty(files, dir, [&](const std::string& in) {
    return write_directory(files, &backup, nullptr, {in, node, how.incarnation, {}}, how);
  });
  // This removes only an empty directory.
  if (!status.ok() && was_missing) files.remove(dir).IgnoreError();
  return status;
}

absl::Status found_with_backup(env& files, const std::string& file, const std::string& dir,
                               node_id node, const refounding& how) {
  TROUPE_TRY_LET(const auto backup, snapshot_reader::open(files, file));
  return found_with_backup(files, *backup, dir, node, how);
}

}  // namespace troupe::storage
