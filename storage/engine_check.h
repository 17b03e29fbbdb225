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

enum class engine { files, rocksdb };

// The directory of RocksDB's files, below the data directory.
inline constexpr char rocksdb_dir_name[] = "rocksdb";

// kFailedPrecondition when another engine than `mine` has written to `dir`.
absl::Status check_engine(env& files, const std::string& dir, engine mine);

}  // namespace troupe::storage
