// Turns the database of a machine into bytes, and back. The bytes are the files of a checkpoint,
// which are links to those of the database and do not change while the machine goes on. Little
// endian:
//
//   "TROUPER1"
//   1, u32 name length, u64 size, name, bytes      each file
//   2, u64 number of files                         the end
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "actors/machine.h"
#include "rocksdb/db.h"
#include "rocksdb/file_system.h"
#include "tools/node/kv/snapshot/pieces.h"

namespace troupe::kv {

struct checkpoint_options {
  std::string dir;            // for its files; replaced at the start and removed at the end
  bool offers_links = false;  // it says where the pieces of tables are
  std::function<void(const absl::Status&)> on_damage;  // gets each kDataLoss
  std::function<bool()> has_room;  // otherwise it gives up: it keeps tables that are merged
};

// Gives all that the database has now. A table that is not what RocksDB wrote is kDataLoss, so that
// no other node gets it. To begin takes as long as writing the memtable.
absl::StatusOr<std::unique_ptr<snapshot_source>> begin_checkpoint(rocksdb::DB& database,
                                                                  checkpoint_options options);

// Whether a file that another node sent may have that name: it is a name in a RocksDB database, and
// no path.
bool is_name_of_database(std::string_view name);

// Writes the files of a snapshot into `dir`, which exists and is empty, and makes them durable.
// `from` has been read up to the end of the magic. kDataLoss when the snapshot is not complete.
absl::Status take_files(taker& from, rocksdb::FileSystem& files, const std::string& dir);

}  // namespace troupe::kv
