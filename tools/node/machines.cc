#include "tools/node/machines.h"

#include <filesystem>
#include <string>
#include <utility>

#include "actors/programs/sessions/deduplicator.h"
#include "proto/trace.h"
#include "tools/node/kv/machine.h"
#include "tools/node/kv/rocksdb_machine.h"
#include "tools/node/kv/snapshot/snapshot.h"

namespace troupe::tools {

absl::StatusOr<std::shared_ptr<machine>> open_machine(const node_flags& flags,
                                                      const storage::log_storage& log,
                                                      const machine_links& links) {
  links.services.feed->notifications = flags.notifications;
  const auto dir = flags.data_dir + "/machine";
  if (!flags.on_rocksdb) {
    // The databases of an earlier start would keep erased data. Snapshot and log have all of it.
    std::error_code ignored;
    for (const auto* name : {"/state", "/old", "/incoming", "/checkpoint"})
      std::filesystem::remove_all(dir + name, ignored);
    return std::make_shared<kv::machine>(links.invited, links.gauge, links.services);
  }
  kv::rocksdb_machine_options o;
  o.dir = dir;
  o.incarnation = log.incarnation();
  o.gateway = links.invited;
  o.gauge = links.gauge;
  o.with = links.services;
  auto opened = kv::rocksdb_machine::open(std::move(o));
  if (!opened.ok()) return opened.status();
  TROUPE_EVENT(info) << "the state machine's database has applied up to entry "
                     << (*opened)->applied();
  // The machine may have applied entries that the log does not have any more. With a synced log
  // they were committed by a quorum and come back the same. Without syncs, other entries may take
  // their place.
  if (!flags.sync && (*opened)->applied() > log.tail().last.index) {
    TROUPE_EVENT(warn)
        << "the state machine's database is ahead of the log; rebuilding it from snapshot and log";
    if (auto s = (*opened)->start_anew(); !s.ok()) return s;
  }
  return *std::move(opened);
}

absl::Status check_machine(const node_flags& flags, storage::snapshot_store& snapshots) {
  if (flags.on_rocksdb || !snapshots.newest()) return absl::OkStatus();
  const auto from = snapshots.read();
  if (!from.ok()) return absl::OkStatus();
  state_source state(**from);
  section_reader rest(state);
  if (!skip_sessions(rest).ok()) return absl::OkStatus();
  const auto first = rest.next();
  return first.ok() ? kv::check_for_memory(*first) : absl::OkStatus();
}

}  // namespace troupe::tools
