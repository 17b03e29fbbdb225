// Log entries and queries of the key-value machine as compact bytes. opcodes.h says which op a
// client's command becomes.
//
// An entry is one op byte, one flags byte, and its arguments: each a LEB128 length and its bytes.
// Write commands live in the log for ever, so an op's number and the order of its arguments never
// change. Numbers inside (increments, cursors, counts, sequences) are 8 bytes, little endian.
//
// Thread safe: there is no state.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "proto/ids.h"
#include "tools/node/kv/format/errors.h"

namespace troupe::kv {

enum class op : uint8_t {
  // Writes.
  set = 1,            // key, value; flags: set_flag
  getset = 2,         // key, value
  del = 3,            // key…
  incr_by = 4,        // key, number
  append = 5,         // key, value
  mset = 6,           // (key, value)…
  flush_all = 7,      //
  cas = 8,            // key, expected, new
  cas_absent = 9,     // key, new
  in_session = 10,    // id, sequence: a prefix; the bytes of another write follow
  open_session = 11,  //
  // These are for batches that have a time.
  put = 12,          // key, value, when[, expected]; flags: set_flag, when_flag
  expire = 13,       // key, when; flags: expire_flag, absolute
  persist = 14,      // key
  get_expire = 15,   // key, when; flags: when_flag
  get_del = 16,      // key
  del_if = 17,       // key, expected
  mset_absent = 18,  // (key, value)…
  set_range = 19,    // key, offset, value
  transact = 20,     // guards, (command)…; flags: long_reply
  call = 21,         // the client's words; flags: long_reply
  wait = 22,         // client_number, the same words; flags: long_reply, asked_before (lines.h)
  leave = 23,        // client_number: it waits no more
  pipeline = 24,     // bytes of replies, (command)…: runs as many as fit
  // These are for version 1 and later.
  watch = 25,        // key…
  limits = 26,       // node, the node's limits, ids of all members (quotas.h)
  dated = 27,        // time offset: a prefix, also of queries; the bytes of another entry follow
  in_database = 28,  // the same, before `dated`; its flags are the number of the database
  subscribers = 29,  // node, (topic, clients)…; flags: complete (channels.h)
  script = 30,       // the user's rules, source, number of keys, keys and arguments; never logged
  effects = 31,      // of a script: reply, seed, (command, hash of its reply)…; flags: below

  // Queries.
  get = 128,           // key
  exists = 129,        // key…
  strlen = 130,        // key
  mget = 131,          // key…
  dbsize = 132,        //
  scan = 133,          // cursor, count[, pattern[, type]]
  ttl = 134,           // key; flags: ttl_flag
  get_range = 135,     // key, first, last
  type = 136,          // key
  fingerprints = 137,  // key…
  guarded = 138,       // guards, query; no longer answered
  ask = 139,           // as `call`
  time = 140,          //
  busiest = 141,       // a number that names the count; flags: busiest_flag
  expiring = 142,      // as dbsize, of the keys that expire
  read_script = 143,   // as `script`
  keyspace = 144,      // the keys of each database, and those that expire
};
// Whether the command is refused in a batch without a time.
constexpr bool needs_time(op what) { return what >= op::put && what <= op::effects; }
constexpr bool is_script(op what) { return what == op::script || what == op::read_script; }

enum set_flag : uint8_t {
  only_if_absent = 1,
  only_if_present = 2,
  return_old = 4,
};
// Of `call`, `wait` and `transact`: the gateway has room for what a write returns, however long it
// is.
inline constexpr uint8_t long_reply = 1;
// Of `wait`: the client goes on waiting. Otherwise it begins to.
inline constexpr uint8_t asked_before = 2;
// Of `subscribers`: the node has no other topics.
inline constexpr uint8_t complete = 1;
// Of `effects`: the leader has not run the script.
inline constexpr uint8_t postponed = 1;
// Of `effects`, from version 2 on: its commands may add data over --maxmemory.
inline constexpr uint8_t allow_oom = 2;

inline constexpr uint8_t database_count = 16;

// Names a client in the whole cluster, by its socket. Of an earlier client with the same name the
// machine hears no more. The other bits are a hash of the node's id, which may have any 64 bits. It
// tells all ids apart that differ by less than 2^39.
inline constexpr int socket_bits = 24;
constexpr uint64_t node_part(uint64_t client) { return client >> socket_bits << socket_bits; }
constexpr uint64_t socket_of(uint64_t client) { return client - node_part(client); }
constexpr uint64_t client_number(node_id node, uint64_t socket) {
  constexpr uint64_t golden_ratio = 0x9e3779b97f4a7c15;
  return node_part(node.value * golden_ratio) | socket;
}
// What `when` means: milliseconds from now on, unless a flag says something else.
enum when_flag : uint8_t {
  absolute = 8,  // since 1970
  keep = 16,     // nothing: the key expires when it did
  never = 32,    // nothing: it does not expire
};
// Of one key in the answer to `fingerprints` (guards.h).
inline constexpr size_t fingerprint_bytes = 16;
// The same for `watch`.
inline constexpr size_t stamp_bytes = 9;
// What TYPE answers for each value_type.
inline constexpr std::string_view type_names[] = {"string", "hash", "list",
                                                  "set",    "zset", "stream"};
// What get_expire has in place of a time, so that the key decides which error there is.
inline constexpr int64_t invalid_time = -1, no_integer = -2;
// The key gets its new time only if that is so. One that does not expire counts as the latest.
enum expire_flag : uint8_t {
  only_if_expiring = 1,
  only_if_lasting = 2,
  only_if_later = 4,
  only_if_earlier = 64,
};
enum ttl_flag : uint8_t {
  in_seconds = 1,
  as_a_time = 2,
};
// What to tell (busiest.h). Without a flag, the counting begins.
enum busiest_flag : uint8_t {
  of_commands = 1,
  of_keys = 2,
};

inline constexpr std::string_view pattern_too_long = "ERR pattern is longer than 1024 bytes";
inline constexpr std::string_view key_too_long = "ERR key is longer than 65536 bytes";

// Keys are compared, hashed and matched as a whole, so they stay far below the bound of values.
inline constexpr size_t max_key_bytes = 64 << 10;
// No value grows beyond this, and no argument of a command is longer.
inline constexpr size_t max_value_bytes = 32 << 20;
// No write by itself returns a longer old value, but for one with `long_reply`. Every node makes
// this answer, and a session keeps it.
inline constexpr size_t max_old_value_bytes = 64 << 10;
// All replies to a transaction have no more bytes together, unless it has `long_reply`.
inline constexpr size_t max_answers_in_log = 5 << 20;
// Ids are short, because a machine keeps those of many sessions in memory.
inline constexpr size_t max_session_id_bytes = 128;
// In milliseconds. Times from now on have to end before the numbers do.
inline constexpr int64_t max_time_to_live = INT64_MAX - (int64_t{1} << 41);
// Matching a pattern costs its length times the key's.
inline constexpr size_t max_pattern_bytes = 1 << 10;

constexpr bool is_write(op what) { return static_cast<uint8_t>(what) < 128; }

// Walks the arguments of a parsed command.
class arguments {
 public:
  arguments() = default;
  explicit arguments(std::string_view bytes) : rest_(bytes) {}

  // Steps to the next one; false when there is none, or when the bytes are cut short.
  bool next(std::string_view& argument);
  // The next one of a command whose shape was parsed.
  std::string_view take() {
    std::string_view argument;
    next(argument);
    return argument;
  }
  // The next one as a number; parsed commands hold 8 bytes there.
  int64_t take_number();
  bool done() const { return rest_.empty(); }
  // The bytes of all arguments that are still to come.
  std::string_view bytes() const { return rest_; }

 private:
  std::string_view rest_;
};

inline bool arguments::next(std::string_view& argument) {
  uint64_t length = 0;
  size_t at = 0;
  for (int shift = 0;; shift += 7) {
    if (at == rest_.size() || shift > 28) return false;
    const auto byte = static_cast<uint8_t>(rest_[at++]);
    length |= uint64_t{byte & 0x7fu} << shift;
    if (byte < 0x80) break;
  }
  if (rest_.size() - at < length) return false;
  argument = {rest_.data() + at, length};
  rest_.remove_prefix(at + length);
  return true;
}

// A command whose shape was checked. Does not own its bytes.
struct entry {
  op what{};
  uint8_t flags = 0;
  uint32_t count = 0;  // of the arguments
  arguments args;
  std::string_view session;  // its id
  uint64_t sequence = 0;     // in the session; 0: there is none
  int64_t time_offset = 0;   // milliseconds that the log's time is ahead of the client's dates
  uint8_t db = 0;
};

// Replaces `out` with the command.
void encode(op what, uint8_t flags, std::span<const std::string_view> args, std::string& out);
// The inverse of parse().
std::string encode(const entry& e);
// Appends arguments alone, which `arguments` reads.
void append_arguments(std::span<const std::string_view> args, std::string& out);
inline void append_argument(std::string_view argument, std::string& out) {
  append_arguments({&argument, 1}, out);
}
// Puts an encoded write into a session. `sequence` is from 1.
void put_in_session(std::string_view id, uint64_t sequence, std::string& command);
// Gives an encoded command, which is in no session yet, a time offset.
void put_time_offset(int64_t milliseconds, std::string& command);
// The same for its database, after that.
void put_in_database(uint8_t db, std::string& command);

// Makes an encoded `call` or `ask` one whose client waits.
void put_in_line(uint64_t client, std::string& command);
// Encodes a number for use as an argument. Keep the string until encode() returns.
std::string encode_number(int64_t n);

// Parses any bytes as a command that can be executed: its op is known, and its arguments have the
// right number and sizes. Returns an error text; if that is empty, `out` is set.
std::string_view parse(std::string_view bytes, entry& out);

// A decimal from 1 that fits 64 bits, without leading zeros.
bool parse_sequence(std::string_view text, uint64_t& n);
// A decimal integer as Redis reads one: no sign but '-', no leading zeros, no spaces, 64 bits.
bool parse_integer(std::string_view text, int64_t& n);

}  // namespace troupe::kv
