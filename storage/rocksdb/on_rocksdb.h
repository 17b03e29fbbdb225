// The storage of a node on RocksDB: the counterpart of on_disk.h.
//
// A program that keeps its state in the same database opens that itself, starting from these
// options, and passes it to rocksdb_storage::open.
#pragma once

#include <memory>
#include <string>

#include <absl/status/statusor.h>
#include <rocksdb/options.h>

#include "../../proto/ids.h"
#include "../env/posix_env.h"
#include "../log_storage.h"

namespace troupe::storage {

// Options for a log: two memtables of 32 MiB; no block cache and no compression, because a batch is
// read while it is new, or once; the first error ends all writing. The files are private to the
// process's user, and there is no file LOG.
rocksdb::Options options_for_a_log();

// Opens the data directory of `node`, or sets up a new one. Errors as of rocksdb_storage::open, and
// kFailedPrecondition when the directory is in use or the other engine wrote it.
absl::StatusOr<std::shared_ptr<log_storage>> open_on_rocksdb(const std::string& dir, node_id node,
                                                             sync_mode sync = sync_mode::always);

}  // namespace troupe::storage
