// Include this in one file of a program, and it takes `--troupe.entity-store=disk`. The program
// then links RocksDB. tools/docs/reference/entity-store.md is the manual.
#pragma once

namespace troupe::entity_detail {

bool link_rocksdb() noexcept;
inline const bool is_rocksdb_linked = link_rocksdb();

}  // namespace troupe::entity_detail
