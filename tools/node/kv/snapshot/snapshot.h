// Turns the state of a key-value machine into bytes that fit every store, and back. Little endian:
//
//   "TROUPEK1", "TROUPEK2" if the log has told a time, or "TROUPEK3" if there is a 9, 10 or 11
//   5, u64 time, u64 number of pages                        not in the first form
//   1, u32 key length, u32 value length, key, value         each string
//   4, u64 time, the same                                   a string that expires at that time
//   6, u8 value_type, u64 time or 0, the same               each collection
//   7, u32 8, u32 length, u64 number, bytes                 each page of collections
//   2, u64 sequence, u64 used, u32 id length, u32 answer length, id, answer         each session
//   8, u32 8, u32 length, u64 client_number, lines::place                           who waits
//   9, u64 hash, u64 changed, u64 watched                   each watched key (watches.h)
//   10, u32 0, u32 length, quotas::encode                   if a member has limits
//   11, u32 key length, u32 8, key, u64                     each record of channels.h
//   3, u64 number of keys, u64 number of sessions, u64 sessions::given()            the end
//
// The magic comes first and the end last; the other records may be in any order. There is no
// checksum here: the file that keeps a snapshot has one. The machine in memory gives this form;
// every machine loads it.
#pragma once

#include <limits>
#include <string>

#include "absl/functional/function_ref.h"
#include "actors/machine.h"
#include "tools/node/kv/engine/sessions_view.h"
#include "tools/node/kv/engine/state.h"
#include "tools/node/kv/snapshot/pieces.h"
#include "tools/node/kv/store/memory/memory_pages.h"
#include "tools/node/kv/store/memory/table_view.h"

namespace troupe::kv {

// Each form of a snapshot begins with eight bytes that name it.
inline constexpr size_t magic_bytes = 8;
inline constexpr std::string_view pairs_magic = "TROUPEK1";
inline constexpr std::string_view timed_pairs_magic = "TROUPEK2";
inline constexpr std::string_view third_pairs_magic = "TROUPEK3";
inline constexpr std::string_view files_magic = "TROUPER1";  // rocksdb_snapshot.h

// Reads the state that both had when the snapshot was begun, while they change. Must end before
// them.
class snapshot final : public snapshot_source {
 public:
  snapshot(table& data, memory_pages& collections, engine_state& rest);

  absl::StatusOr<std::string> next() override;
  size_t held() const override {
    return data_.took_over() ? std::numeric_limits<size_t>::max()
                             : data_.kept_bytes() + pages_.kept_bytes();
  }

 private:
  void put_beginning(std::string& piece) const;

  const log_time time_;
  const uint64_t page_count_;
  table_view data_;
  table_view pages_;
  sessions_view sessions_;
  lines::places waiting_;  // a copy, since they are few; those that are still to be read
  std::vector<watches::record> watched_;  // the same
  channels::records subscribed_;          // the same
  const std::string quotas_;
  uint64_t pairs_ = 0;
  uint64_t known_ = 0;
  bool begun_ = false;
  bool ended_ = false;
};

// Checks the first bytes of a snapshot. kUnimplemented, with what to do, if the machine in memory
// cannot load it.
absl::Status check_for_memory(std::string_view begin);

// Replaces what `data` and `rest` hold. kDataLoss when the snapshot is not complete;
// kUnimplemented when it is of another version or of a machine on RocksDB.
absl::Status restore(snapshot_source& from, store& data, engine_state& rest);

constexpr bool has_pairs(std::string_view magic) {
  return magic == pairs_magic || magic == timed_pairs_magic || magic == third_pairs_magic;
}
// Loads what follows the magic into `data` and `rest`, which are empty. `stored` is
// called after each pair.
absl::Status restore_pairs(taker& from, store& data, engine_state& rest,
                           absl::FunctionRef<void()> stored);
// The error for a snapshot with an unknown magic.
absl::Status unknown_snapshot();

}  // namespace troupe::kv
