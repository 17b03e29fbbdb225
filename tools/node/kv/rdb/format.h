// The vocabulary of RDB, the format of Redis' files and of the payloads of DUMP.
//
//   file      "REDIS0010" or "VALKEY080" with the version, records, the end mark, a checksum
//   record    a mark and its data; or a type, a key and a value
//   payload   a type, a value, the version in 2 bytes, a checksum
//
// Thread safe: there is no state.
#pragma once

#include <cstdint>
#include <string_view>

namespace troupe::kv::rdb {

// Of Redis 7.0. All later ones load it, and so does Valkey.
inline constexpr uint64_t written_version = 10;
// Of Redis 7.4, for a file or a payload with fields that expire.
inline constexpr uint64_t version_with_deadlines = 12;
inline constexpr uint64_t version_of_valkey_9 = 80;
// Up to that of Redis 8.8, and that of Valkey 9.
constexpr bool is_known_version(uint64_t n) { return n <= 14 || n == version_of_valkey_9; }

enum class type : uint8_t {
  string = 0,
  list = 1,
  set = 2,
  sorted_set_with_texts = 3,
  hash = 4,
  sorted_set = 5,
  early_module = 6,
  module = 7,
  hash_zipmap = 9,
  list_ziplist = 10,
  set_intset = 11,
  sorted_set_ziplist = 12,
  hash_ziplist = 13,
  list_ziplists = 14,
  stream_1 = 15,
  hash_listpack = 16,
  sorted_set_listpack = 17,
  list_listpacks = 18,
  stream_2 = 19,  // adds the counters of the stream and its groups
  set_listpack = 20,
  stream_3 = 21,                  // adds when a consumer last got an entry
  expiring_hash_1 = 22,           // each field has its date before it; in Valkey, behind its value
  expiring_hash_listpack_1 = 23,  // field, value, date
  expiring_hash_2 = 24,           // adds the earliest date, from which those of the fields count
  expiring_hash_listpack_2 = 25,  // adds the earliest date
  stream_4 = 26,                  // adds the ids by which XADD finds duplicates
  stream_5 = 27,                  // adds pending entries without a consumer
  array = 28,
};

constexpr bool is_expiring_hash(type of) {
  return of >= type::expiring_hash_1 && of <= type::expiring_hash_listpack_2;
}

// In a file, these stand where a type may.
enum class mark : uint8_t {
  slot_sizes = 244,
  function = 245,
  early_function = 246,
  module_data = 247,
  idle_time = 248,
  frequency = 249,
  property = 250,
  database_sizes = 251,
  expiry_ms = 252,
  expiry_seconds = 253,
  database = 254,
  end = 255,
};

// Of an entry in a stream's listpack.
enum entry_flag : uint8_t {
  deleted_entry = 1,
  shared_fields = 2,  // it has values only, for the fields at the head of the listpack
};

// CRC-64 with Jones' polynomial. `before` is the checksum of the bytes that precede these.
uint64_t checksum(std::string_view bytes, uint64_t before = 0);

}  // namespace troupe::kv::rdb
