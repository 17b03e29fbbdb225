// The records of one node in a column family of RocksDB: one for the state, and one for each batch.
//
//   key                                   value
//   "_state"                              state_record
//   "batch" + first index, big endian     number of the write, then the batch as it was sent
//
// The state sorts before all batches, so tables of batches alone do not overlap, and RocksDB moves
// them down instead of merging them. Each write has the next number (sync_mark.h says why). Numbers
// in values are little endian.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include "../../proto/batch.h"
#include "../identity.h"

namespace troupe::storage {

// Everything that a node keeps besides its batches. Written as a whole.
struct state_record {
  identity owner;
  uint64_t number = 0;  // of the write that wrote this record
  vote voted;
  bool joined = false;
  log_tail purged;
  uint64_t shortened = 0;  // number of the last write that removed entries from the end
};

inline constexpr char state_key[] = "_state";

std::string encode(const state_record& state);
// kDataLoss when the bytes are corrupt, kUnimplemented when a newer Troupe wrote them.
absl::StatusOr<state_record> decode_state(std::string_view bytes);

// Sorted like the indices. The keys of all batches are in [batch_key({}), end_of_batches()).
std::string batch_key(log_index first);
std::string end_of_batches();

// The prefix of a batch in its value.
std::string encode_number(uint64_t number);

struct batch_record {
  uint64_t number;
  batch_ptr batch;
};
// Verifies the batch, and that `key` names it. kDataLoss or kUnimplemented otherwise.
absl::StatusOr<batch_record> decode_batch(std::string_view key, std::string_view value);

}  // namespace troupe::storage
