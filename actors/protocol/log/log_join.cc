#include "actors/protocol/log/log_join.h"

#include "absl/strings/str_cat.h"
#include "actors/core/log_view.h"
#include "actors/protocol/messages/membership_codec.h"
#include "proto/trace.h"
#include "storage/try.h"

namespace troupe {
namespace {

core::log_view view_of(const storage::log_storage& log) {
  return {log.purged().last, log.runs(), log.tail().last.index};
}

// The checksum of the cluster's first batch; 0 when the log does not know it.
uint64_t cluster_of(storage::log_storage& log) {
  if (log.purged().last) return log.first();
  if (!log.tail().last) return 0;
  const auto first = log.read(log_index(1), byte_count(0));
  return first.ok() ? first->front()->checksum() : 0;
}

// Whether the snapshot cannot have followed the entries that the log knows to be committed. Leaders
// and memberships only advance, so this also finds many snapshots that have no founding id.
bool contradicts_commits(storage::log_storage& log, const storage::snapshot_meta& snapshot) {
  const auto& end = snapshot.last.last;
  const auto committed = std::min(log.committed(), log.tail().last.index);
  const auto shared = std::min(committed, end.index);
  if (view_of(log).leader_at(shared).value_or(leader_id()) > end.leader) return true;
  const auto memberships = log.memberships(log.purged().last.index.next());
  if (!memberships.ok()) return false;
  core::founding_id founding;
  for (const auto& b : *memberships) {
    if (b->last_index() > committed) break;
    if (b->last_index() <= shared && b->last_index() > snapshot.membership_at.index) return true;
    if (const auto id = founding_in(*b->entries().begin())) founding = id;
  }
  return core::are_different_foundings(founding_in(snapshot.membership), founding);
}

// The checksum of the log's batch that ends with `id`; 0 if it has none, or cannot read it.
uint64_t checksum_at(storage::log_storage& log, const log_id& id) {
  if (id == log.purged().last) return log.purged().checksum;
  if (!holds(log, id)) return 0;
  const auto found = log.read(id.index, byte_count(0));
  return found.ok() && found->front()->last() == id ? found->front()->checksum() : 0;
}

// A checksum covers all entries before it, so it decides where the log has one.
bool is_of_another_founding(storage::log_storage& log, const storage::snapshot_meta& snapshot) {
  if (const auto own = checksum_at(log, snapshot.last.last)) return own != snapshot.last.checksum;
  return contradicts_commits(log, snapshot);
}

absl::Status check_cluster(storage::log_storage& log,
                           const std::optional<storage::snapshot_meta>& snapshot) {
  if (!snapshot) return absl::OkStatus();
  const auto cluster = cluster_of(log);
  if ((cluster == 0 || snapshot->cluster == cluster) && !is_of_another_founding(log, *snapshot))
    return absl::OkStatus();
  return absl::FailedPreconditionError(
      absl::StrCat("the snapshot up to entry ", snapshot->last.last.index.value,
                   " (or the file snapshots/beginning, which names it) is of another cluster than "
                   "the log; move it away"));
}

}  // namespace

absl::StatusOr<log_beginning> find_beginning(storage::log_storage& log,
                                             const storage::snapshot_store* snapshots) {
  log_beginning found;
  found.last = log.tail().last.index;
  found.committed = std::min(log.committed(), found.last);
  if (snapshots) found.newest = snapshots->newest_meta();
  if (snapshots) found.diverged = snapshots->diverged();
  const auto joint = check_joint(log, found.newest);
  if (!joint.ok() && !snapshots)
    return absl::DataLossError(absl::StrCat(
        joint.message(), ", since the node was given no snapshots (node_options::snapshots)"));
  if (!joint.ok() && !absl::IsDataLoss(joint)) return joint;
  found.lost = std::string(joint.message());
  if (!snapshots || !snapshots->damaged()) return found;
  const auto& [why, meta] = *snapshots->damaged();
  TROUPE_TRY(check_cluster(log, meta));
  if (!joint.ok()) found.lost = why;
  if (meta && meta->last.last.index >= log.purged().last.index) found.damaged = meta;
  return found;
}

absl::Status check_joint(storage::log_storage& log,
                         const std::optional<storage::snapshot_meta>& newest) {
  TROUPE_TRY(check_cluster(log, newest));
  const auto begins = log.purged().last.index;
  const auto ends = newest ? newest->last.last.index : log_index();
  if (ends >= begins) return absl::OkStatus();
  const auto what = newest ? absl::StrCat("and the newest snapshot ends at entry ", ends.value)
                           : std::string("and there is no snapshot of what was before");
  return absl::DataLossError(absl::StrCat("the log begins after entry ", begins.value, ", ", what));
}

bool holds(const storage::log_storage& log, const log_id& id) { return view_of(log).contains(id); }

absl::Status join(storage::log_storage& log, const std::optional<storage::snapshot_meta>& newest) {
  TROUPE_TRY(check_joint(log, newest));
  return join_checked(log, newest);
}

absl::Status join_checked(storage::log_storage& log,
                          const std::optional<storage::snapshot_meta>& newest) {
  if (!newest) return absl::OkStatus();
  const auto& end = newest->last;
  if (holds(log, end.last)) return absl::OkStatus();
  TROUPE_EVENT(info) << "the log, which ends at " << log.tail().last
                     << ", restarts after the snapshot, which ends at " << end.last;
  return log.reset(end);
}

}  // namespace troupe
