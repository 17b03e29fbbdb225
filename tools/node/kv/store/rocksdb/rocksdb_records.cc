#include "tools/node/kv/store/rocksdb/rocksdb_records.h"

#include "tools/node/kv/format/big_endian.h"
#include "tools/node/kv/format/plain_bytes.h"

namespace troupe::kv {
namespace {

// The bits of a head's first byte. The type is above them.
constexpr char long_mark = 1, expiring_mark = 2;
constexpr int type_shift = 2;
constexpr size_t hash_bytes = 6;
constexpr uint64_t header_magic = 0x314d'5245'5055'4f52;        // "ROUPERM1"
constexpr uint64_t timed_header_magic = 0x324d'5245'5055'4f52;  // "ROUPERM2"

uint64_t take_big_endian(std::string_view& bytes, size_t count) {
  const uint64_t n = big_endian_at(bytes, count);
  bytes.remove_prefix(count);
  return n;
}

// A header without a time ends before it.
constexpr size_t untimed_header_bytes = 32;
static_assert(sizeof(state_header) == 56);

struct session_bytes {
  uint64_t sequence;
  uint64_t used;
};
static_assert(sizeof(session_bytes) == 16);

}  // namespace

void make_head_key(uint64_t hash, std::string_view key, std::string& out) {
  out = data_begin;
  append_big_endian(hash, hash_bytes, out);
  out += key;
}

void make_chunk_key(std::string_view head_key, uint32_t number, std::string& out) {
  out = heads_end;
  out += head_key.substr(1);
  append_big_endian(number, sizeof number, out);
}

head_name name_of(std::string_view head_key) {
  head_key.remove_prefix(data_begin.size());
  const auto hash = take_big_endian(head_key, hash_bytes);
  return {hash, head_key};
}

void make_expiry_key(log_time expires, std::string_view head_key, std::string& out) {
  out = expiries_begin;
  append_big_endian(expires.value, sizeof expires.value, out);
  out += head_key.substr(1);
}

expiry_name expiry_of(std::string_view expiry_key) {
  expiry_key.remove_prefix(expiries_begin.size());
  const log_time expires(take_big_endian(expiry_key, sizeof expires.value));
  return {expires, expiry_key.substr(hash_bytes)};
}

std::string page_key(page_id id) { return with_big_endian(pages_begin, static_cast<uint64_t>(id)); }

std::string encode_inline_head(log_time expires, value_type type) {
  const int marks = (expires ? expiring_mark : 0) | static_cast<int>(type) << type_shift;
  std::string record(1, static_cast<char>(marks));
  if (expires) record += as_bytes(expires.value);
  return record;
}

std::string encode_long_head(size_t size, log_time expires, value_type type) {
  const auto n = static_cast<uint32_t>(size);
  auto record = encode_inline_head(expires, type);
  record[0] = static_cast<char>(record[0] | long_mark);
  return record.append(as_bytes(n));
}

std::optional<head> decode_head(std::string_view record) {
  if (record.empty() || record[0] >> type_shift > static_cast<int>(value_type::stream))
    return std::nullopt;
  const auto type = value_type(record[0] >> type_shift);
  const bool is_long = (record[0] & long_mark) != 0, expires = (record[0] & expiring_mark) != 0;
  const size_t at = expires ? 1 + sizeof(uint64_t) : 1;
  if (is_long ? record.size() != at + sizeof(uint32_t) : record.size() < at) return std::nullopt;
  const log_time when(expires ? plain_at<uint64_t>(&record[1]) : 0);
  if (is_long) return head{plain_at<uint32_t>(&record[at]), nullptr, when, type};
  return head{record.size() - at, record.data() + at, when, type};
}

std::string encode(const state_header& h) {
  std::string record(as_bytes(h.time ? timed_header_magic : header_magic));
  return record.append(as_bytes(h).substr(0, h.time ? sizeof h : untimed_header_bytes));
}

std::optional<state_header> decode_header(std::string_view record) {
  const bool is_timed = record.starts_with(as_bytes(timed_header_magic));
  if (!is_timed && !record.starts_with(as_bytes(header_magic))) return std::nullopt;
  std::string fields(record.substr(sizeof header_magic));
  if (!is_timed) fields.append(sizeof(state_header) - untimed_header_bytes, '\0');
  return from_bytes<state_header>(fields);
}

std::string encode(const sessions::entry& e) {
  return std::string(as_bytes(session_bytes{e.sequence, e.used})).append(e.answer);
}

std::optional<sessions::entry> decode_session(std::string_view key, std::string_view record) {
  if (key.empty() || record.size() < sizeof(session_bytes)) return std::nullopt;
  const auto b = plain_at<session_bytes>(record.data());
  return sessions::entry{std::string(key.substr(1)), b.sequence,
                         std::string(record.substr(sizeof b)), b.used};
}

}  // namespace troupe::kv
