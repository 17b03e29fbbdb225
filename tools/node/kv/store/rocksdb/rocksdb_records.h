// What the database of a key-value machine holds:
//
//   key                                  value
//   'D' + hash + key                     0, the value               one of at most `inline_bytes`
//                                        1, u32 its size            a longer one
//                                        2, u64 time, the value     the same for keys that expire
//                                        3, u64 time, u32 its size    at that time
//                                        4 × value_type is added to the first byte
//   'E' + hash + key + u32 number        the next `chunk_bytes` of a longer one
//   'F' + u64 time + hash + key          nothing: the key expires at that time
//   'G' + u64 number                     a page of a collection
//   'K'                                  u32 key_space, space_size: each; from version 1 on
//   'M'                                  state_header
//   'N'                                  state_sizes
//   'Q'                                  quotas::encode, from version 1 on
//   'R' + key                            a record of session_storage, from version 1 on
//   'S' + id                             u64 sequence, u64 used, answer
//   'W' + u64 client_number              lines::place: a client that waits
//   'X' + u64 hash                       watches::record, from version 1 on
//   'Y' + key                            u64: a record of channels.h, from version 1 on
//
// A hash is the 48 bits of store::hash_of. So the records of keys, the heads, are in the order of a
// scan, and a scan reads no long value. In the names of records, numbers are big endian, else
// little endian. Long values are in chunks, so that an APPEND rewrites no more than one of them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "proto/ids.h"
#include "tools/node/kv/engine/sessions.h"
#include "tools/node/kv/store/store.h"

namespace troupe::kv {

inline constexpr size_t chunk_bytes = 16 << 10;
inline constexpr size_t inline_bytes = chunk_bytes;
// All records of keys are between data_begin and data_end.
inline constexpr std::string_view data_begin = "D";
inline constexpr std::string_view heads_end = "E";
inline constexpr std::string_view expiries_begin = "F";
inline constexpr std::string_view data_end = "G";
inline constexpr std::string_view pages_begin = "G";
inline constexpr std::string_view pages_end = "H";
inline constexpr std::string_view spaces_key = "K";
inline constexpr std::string_view header_key = "M";
inline constexpr std::string_view sizes_key = "N";
inline constexpr std::string_view quotas_key = "Q";
inline constexpr std::string_view runs_begin = "R";
inline constexpr std::string_view sessions_begin = "S";
inline constexpr std::string_view sessions_end = "T";
inline constexpr std::string_view places_begin = "W";
inline constexpr std::string_view places_end = "X";
inline constexpr std::string_view watches_begin = "X";
inline constexpr std::string_view watches_end = "Y";
inline constexpr std::string_view channels_begin = "Y";
inline constexpr std::string_view channels_end = "Z";

// These replace `out`.
void make_head_key(uint64_t hash, std::string_view key, std::string& out);
// The chunk belongs to the value whose head has the key `head_key`.
void make_chunk_key(std::string_view head_key, uint32_t number, std::string& out);

// The record that says when the key of `head_key` expires.
void make_expiry_key(log_time expires, std::string_view head_key, std::string& out);
std::string page_key(page_id id);
struct expiry_name {
  log_time expires;
  std::string_view key;
};
expiry_name expiry_of(std::string_view expiry_key);

struct head_name {
  uint64_t hash;
  std::string_view key;
};
head_name name_of(std::string_view head_key);

// How many chunks a value of this size has.
constexpr uint32_t chunks_of(size_t size) {
  return size <= inline_bytes ? 0 : static_cast<uint32_t>((size + chunk_bytes - 1) / chunk_bytes);
}

// A value's head. `bytes` is null for a value in chunks.
using head = database::value;
// What stands before the bytes of a short value.
std::string encode_inline_head(log_time expires, value_type type);
std::string encode_long_head(size_t size, log_time expires, value_type type);
// Nothing if the record is not a head.
std::optional<head> decode_head(std::string_view record);

// The state apart from keys and sessions. Every commit writes it, as it is here, behind a magic.
struct state_header {
  uint64_t incarnation = 0;  // of the log that the state belongs to; 0: none yet
  log_index applied;         // the last log entry in the state
  uint64_t keys = 0;
  uint64_t given = 0;  // sessions::given
  log_time time;       // store::time; without one, older versions can read the header, too
  uint64_t expiring = 0;
  uint64_t has_collections = 0;
};
std::string encode(const state_header& h);
// Nothing if another version wrote the header, or if it is corrupt.
std::optional<state_header> decode_header(std::string_view record);

// The parts of store::used. The releases neither read nor write this record, so it counts only if
// it is as new as the header.
struct state_sizes {
  log_index applied;
  uint64_t keys = 0, pages = 0;
};

std::string encode(const sessions::entry& e);
std::optional<sessions::entry> decode_session(std::string_view key, std::string_view record);

}  // namespace troupe::kv
