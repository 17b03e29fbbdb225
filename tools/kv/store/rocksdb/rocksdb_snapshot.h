// Turns the database of a machine into bytes, and back. The bytes are the files of a checkpoint,
// which are links to those of the database and do not change while the machine goes on. Little
// endian:
//
//   "TROUPER1"
//   1, u32 name length, u64 size, name, bytes      each file
//   2, u64 number of files                         the end
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/machine.h"
#include "rocksdb/db.h"
#include "rocksdb/file_checksum.h"
#include "rocksdb/file_system.h"
#include "tools/kv/snapshot/pieces.h"

namespace troupe::kv {

// Gives all that the database had when the snapshot was begun. A table that is not what RocksDB
// wrote is kDataLoss, so that no other node gets it.
class checkpoint_source final : public snapshot_source {
 public:
  // Takes as long as writing the memtable. The files of the checkpoint are in `dir`, which is
  // replaced now and removed at the end. `on_damage` is called with each kDataLoss. The checkpoint
  // keeps tables that are merged meanwhile, so it gives up unless `has_room()`.
  static absl::StatusOr<std::unique_ptr<checkpoint_source>> begin(
      rocksdb::DB& database, const std::string& dir,
      std::function<void(const absl::Status&)> on_damage, std::function<bool()> has_room);
  ~checkpoint_source() override;

  absl::StatusOr<std::string> next() override;
  // From now on it says where the pieces of tables are.
  void offer_links() { offers_links_ = true; }
  std::optional<file_place> place_of_piece() const override { return place_; }

 private:
  checkpoint_source(rocksdb::DB& database, std::string dir,
                    std::function<void(const absl::Status&)> on_damage);

  absl::Status note_sums(rocksdb::DB& database);
  absl::StatusOr<std::string> read_piece();
  absl::Status begin_file(const std::string& name, std::string& piece);
  absl::Status read_bytes(std::string& piece);
  absl::Status check_file();

  const std::shared_ptr<rocksdb::FileSystem> files_;
  const std::shared_ptr<rocksdb::FileChecksumGenFactory> sums_of_;
  const std::string dir_;
  const std::function<void(const absl::Status&)> on_damage_;
  std::function<bool()> has_room_;
  std::map<std::string, std::string> sums_;  // checksums of tables by name, if there are any
  std::unique_ptr<rocksdb::FileChecksumGenerator> sum_;  // of file_, if it has a checksum
  std::vector<std::string> names_;
  size_t begun_ = 0;  // how many of names_ were opened
  std::unique_ptr<rocksdb::FSSequentialFile> file_;
  uint64_t left_ = 0;  // bytes of file_ that were not read
  uint64_t read_ = 0;  // and those that were
  bool ended_ = false;
  bool offers_links_ = false;
  std::optional<file_place> place_;
};

// Whether a file that another node sent may have that name: it is a name in a RocksDB database, and
// no path.
bool is_name_of_database(std::string_view name);

// Writes the files of a snapshot into `dir`, which exists and is empty, and makes them durable.
// `from` has been read up to the end of the magic. kDataLoss when the snapshot is not complete.
absl::Status take_files(taker& from, rocksdb::FileSystem& files, const std::string& dir);

}  // namespace troupe::kv
