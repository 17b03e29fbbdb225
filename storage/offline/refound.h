// Makes the data directory of a new cluster from that of a stopped node, or from a backup. The new
// log follows a seed (snapshots/seed.h) with all that the old directory or the backup held.
// install.h says how the new files take their place.
#pragma once

#include <functional>
#include <string>

#include "absl/status/statusor.h"
#include "storage/durable/durable_storage.h"
#include "storage/offline/install.h"
#include "storage/snapshots/snapshot_file.h"

namespace troupe::storage {

// What is new in the new log.
struct refounding {
  uint64_t incarnation = 0;  // of the new directory, a random number
  batch_ptr first;           // entry 1 of the new log: a membership
  leader_id leader;    // of all later entries, above all leaders in the old log; its vote is saved
  std::string record;  // the text of RECOVERED
  // Where the seed ends. 0: the indices go on without a gap, and a log that has its beginning is
  // copied without a seed, as a node without snapshots needs it.
  log_index seed_end{};
  // Is told the size of the seed so far.
  std::function<void(byte_count)> progress = [](byte_count) {};
};

inline constexpr char recovered_file[] = "RECOVERED";

// Whether `dir` is a new directory whose last steps are missing.
absl::StatusOr<bool> refounding_interrupted(env& files, const std::string& dir);
// Carries out the last steps. The caller keeps the directory locked.
absl::Status finish_refounding(env& files, const std::string& dir);

// `old` is the open storage of `dir`, which keeps it locked. Errors as of replace_content;
// kFailedPrecondition also when the beginning of the log was purged and no snapshot has it, and
// kDataLoss when that snapshot is corrupt.
absl::Status refound(env& files, durable_storage& old, const std::string& dir,
                     const refounding& how, const log_options& log = {});

// Makes `dir`, which is missing or empty, the directory of `node`. Reads the backup once. Errors as
// of fill_empty and of the reader.
absl::Status found_with_backup(env& files, snapshot_reader& backup, const std::string& dir,
                               node_id node, const refounding& how);
absl::Status found_with_backup(env& files, const std::string& file, const std::string& dir,
                               node_id node, const refounding& how);

}  // namespace troupe::storage
