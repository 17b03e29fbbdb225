// The digest of the machine on RocksDB, read from a snapshot of its database.
#pragma once

#include <memory>

#include "actors/machine.h"
#include "tools/node/kv/store/rocksdb/rocksdb_state.h"

namespace troupe::kv {

// Of the last commit. It must end before `state`, and is given up if all keys are deleted
// meanwhile.
std::unique_ptr<digest_source> digest_on_rocksdb(rocksdb_state& state);

}  // namespace troupe::kv
