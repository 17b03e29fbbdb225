// The databases of a host's shards in RocksDB.
#pragma once

#include <memory>
#include <string>

#include "actors/entities/store/record_database.h"

namespace troupe::entity_detail {

// Each database gets a directory of its own below `dir`. `shards` of them share the memory.
std::shared_ptr<record_disk> make_rocksdb_disk(const std::string& dir, size_t shards);

}  // namespace troupe::entity_detail
