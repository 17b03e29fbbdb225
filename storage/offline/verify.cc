#include "storage/offline/verify.h"

#include <algorithm>

#include <absl/strings/str_cat.h>

#include "storage/durable/segment_scan.h"
#include "storage/engine_check.h"
#include "storage/env/file_content.h"
#include "storage/try.h"

namespace troupe::storage {

absl::StatusOr<std::unique_ptr<durable_storage>> open_for_verification(env& files,
                                                                       const std::string& dir) {
  TROUPE_TRY(check_engine(files, dir, engine::files));
  const auto names = files.list(dir);
  if (!names.ok() && !absl::IsNotFound(names.status())) return names.status();
  if (!names.ok() || names->empty())
    return absl::NotFoundError(absl::StrCat(dir, ": no node has kept anything there"));
  TROUPE_TRY_LET(const auto owner, read_identity(files, dir));
  if (!owner && std::ranges::count(*names, vote_file_name) != 0)
    return absl::DataLossError(absl::StrCat(dir, "/", identity_file, ": it is missing"));
  if (!owner)
    return absl::NotFoundError(absl::StrCat(dir, ": it is not the data directory of a node"));
  return durable_storage::open(files, {.dir = dir, .node = owner->node});
}

absl::StatusOr<std::unique_ptr<snapshot_store>> open_snapshots_if_any(env& files,
                                                                      const std::string& dir) {
  if (absl::IsNotFound(files.list(snapshots_of(dir)).status())) return nullptr;
  return snapshot_store::open(files, snapshots_of(dir));
}

// Marks are bound to the directory's identity. Without that, batches are found without marks.
absl::Status visit_intact(env& files, const std::string& dir,
                          absl::FunctionRef<void(const batch_ptr&)> visit) {
  const auto owner = read_identity(files, dir);
  const auto log_dir = dir + "/log";
  TROUPE_TRY_LET(const auto sequences, list_segments(files, log_dir));
  for (const uint64_t sequence : sequences) {
    TROUPE_TRY_LET(const auto content,
                   file_content::read_all(files, segment_path(log_dir, sequence)));
    segment_header segment{.sequence = sequence};
    if (owner.ok() && *owner) segment.incarnation = (*owner)->incarnation;
    // A reused file may still have batches of the segment that it was before.
    const auto previous = decode_header(content).value_or(segment).previous.last.index;
    for (const auto& piece : content.pieces_from(segment_header::block_size))
      visit_readable(piece, segment, [&](uint64_t, const batch_ptr& b) {
        if (b->first_index() > previous) visit(b);
      });
  }
  return absl::OkStatus();
}

}  // namespace troupe::storage
