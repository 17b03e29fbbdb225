#include "storage/offline/seed_writer.h"

#include <algorithm>

#include "storage/snapshots/seed.h"
#include "storage/try.h"

namespace troupe::storage {
namespace {

log_index end_of(const snapshot_reader* snapshot) {
  return snapshot != nullptr ? snapshot->meta().last.last.index : log_index();
}

snapshot_meta seed_meta(const seed_source& from, const refounding& how) {
  auto end = std::max(how.seed_end, end_of(from.snapshot));
  if (from.log != nullptr) end = std::max(end, from.log->tail().last.index);
  snapshot_meta meta;
  // No batch ends here, so the checksum only ties what follows to the new cluster.
  meta.last = {{how.leader, end}, how.first->checksum()};
  meta.membership_at = how.first->last();
  meta.membership = std::string(*how.first->entries().begin());
  meta.cluster = how.first->checksum();
  if (from.snapshot != nullptr) {
    meta.seed_state = from.snapshot->meta().seed_state;
    meta.version = from.snapshot->meta().version;
  }
  if (!meta.seed_state) meta.seed_state = end_of(from.snapshot);
  return meta;
}

class seed_writer {
 public:
  seed_writer(snapshot_writer& to, const refounding& how) : to_(to), how_(how) {}

  // The snapshot may be a seed itself.
  absl::Status copy_snapshot(snapshot_reader& from) {
    for (;;) {
      TROUPE_TRY_LET(const auto block, from.next());
      if (block.empty()) break;
      TROUPE_TRY(add(block));
    }
    TROUPE_TRY(to_.end_section());
    for (seed_batches batches(from);;) {
      TROUPE_TRY_LET(const auto b, batches.next());
      if (!b) return absl::OkStatus();
      TROUPE_TRY(add(*b));
    }
  }

  absl::Status copy_batches(log_storage& from, log_index after) {
    while (after < from.tail().last.index) {
      TROUPE_TRY_LET(const auto some, from.read(after.next(), MiB(8)));
      for (const auto& b : some) TROUPE_TRY(add(*b));
      after = some.back()->last_index();
    }
    return absl::OkStatus();
  }

  // Of the last batch that has one.
  log_time time() const { return time_; }
  // The last one that a batch switches to.
  machine_version version() const { return version_; }

 private:
  absl::Status add(const batch& b) {
    if (b.time()) time_ = b.time();
    if (const auto next = switch_in(b)) version_ = std::max(version_, next->to);
    return add(b.bytes());
  }

  absl::Status add(std::string_view bytes) {
    TROUPE_TRY(to_.add(bytes));
    how_.progress(byte_count(to_.size()));
    return absl::OkStatus();
  }

  snapshot_writer& to_;
  const refounding& how_;
  log_time time_;
  machine_version version_;
};

}  // namespace

absl::Status begin_with_seed(const seed_source& from, const refounding& how,
                             snapshot_store& snapshots, log_storage& log) {
  const auto meta = seed_meta(from, how);
  TROUPE_TRY_LET(const auto file, snapshots.begin(meta));
  seed_writer seed(*file, how);
  TROUPE_TRY(from.snapshot != nullptr ? seed.copy_snapshot(*from.snapshot) : file->end_section());
  if (from.log != nullptr) TROUPE_TRY(seed.copy_batches(*from.log, end_of(from.snapshot)));
  TROUPE_TRY(file->finish());
  TROUPE_TRY(snapshots.keep());
  TROUPE_TRY(log.reset(meta.last));
  // A node takes the cluster's time from the end of its log. One whose machine has the seed on its
  // own disk reads only the seed's header, so the log restates a later version.
  const auto version = seed.version();
  batch_builder first;
  first.add(version ? entry_of_switch({version, version}) : "");
  const auto kind = version ? batch_kind::version : batch_kind::blank;
  return log.append({{first.seal(kind, how.leader, meta.last, {}, seed.time())}});
}

}  // namespace troupe::storage
