// Detects which engine wrote a data directory. The other engine must refuse it: it would start with
// an empty log and forget what the node promised.
#pragma once

#include <string>

#include <absl/status/status.h>

#include "storage/env/env.h"

namespace troupe::storage {

// Files that mark a data directory as incomplete, so that no engine opens it (offline/install.h).
inline constexpr char restoring_marker[] = "RESTORE-UNFINISHED";
inline constexpr char installing_marker[] = "RECOVER-UNFINISHED";
// Has the content that a recovery has replaced: in the data directory, or beside it as the end of a
// name.
inline constexpr char before_recovery_dir[] = "before-recovery";

enum class engine { files, rocksdb };

// The directory of RocksDB's files, below the data directory.
inline constexpr char rocksdb_dir_name[] = "rocksdb";

// Files in the directory of a host with many groups (groups/host_directory.h).
inline constexpr char host_identity_file[] = "host.identity";
inline constexpr char host_record_file[] = "host.record";
inline constexpr char journal_file[] = "journal";
// Exists from a clean close to the next start: the groups' files lack nothing.
inline constexpr char empty_journal_marker[] = "journal.empty";

// kFailedPrecondition when another engine than `mine` has written to `dir`, when `dir` is a host's
// directory, or when it is a group's whose files may lag behind the host's journal.
absl::Status check_engine(env& files, const std::string& dir, engine mine);
// Only the first of these checks: for the host itself.
absl::Status check_content(env& files, const std::string& dir, engine mine);
// kFailedPrecondition when a host that is not running would replay its journal onto new files in
// `dir`.
absl::Status check_no_replay(env& files, const std::string& dir);

}  // namespace troupe::storage
