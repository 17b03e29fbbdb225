#include "tools/node/kv/format/entry.h"

#include <algorithm>
#include <charconv>
#include <limits>

#include "tools/node/kv/format/plain_bytes.h"

namespace troupe::kv {
namespace {

constexpr uint32_t many = std::numeric_limits<uint32_t>::max();

enum class keys : uint8_t { none, first, all, every_second };

// The arguments that an op must have.
struct shape {
  uint32_t min;
  uint32_t max;
  keys where;
  uint8_t numbers;  // bit i: argument i is a number
  uint8_t flags;    // those allowed
};

const shape* shape_of(op what) {
  static constexpr shape writes[] = {
      {0, 0, keys::none, 0, 0},                             // 0 is no op
      {2, 2, keys::first, 0, 7},                            // set
      {2, 2, keys::first, 0, 0},                            // getset
      {1, many, keys::all, 0, 0},                           // del
      {2, 2, keys::first, 2, 0},                            // incr_by
      {2, 2, keys::first, 0, 0},                            // append
      {2, many, keys::every_second, 0, 0},                  // mset
      {0, 0, keys::none, 0, 0},                             // flush_all
      {3, 3, keys::first, 0, 0},                            // cas
      {2, 2, keys::first, 0, 0},                            // cas_absent
      {1, 0, keys::none, 0, 0},                             // in_session is no command of its own
      {0, 0, keys::none, 0, 0},                             // open_session
      {3, 4, keys::first, 4, 63},                           // put
      {2, 2, keys::first, 2, 79},                           // expire
      {1, 1, keys::first, 0, 0},                            // persist
      {2, 2, keys::first, 2, 56},                           // get_expire
      {1, 1, keys::first, 0, 0},                            // get_del
      {2, 2, keys::first, 0, 0},                            // del_if
      {2, many, keys::every_second, 0, 0},                  // mset_absent
      {3, 3, keys::first, 2, 0},                            // set_range
      {1, many, keys::none, 0, long_reply},                 // transact
      {1, many, keys::none, 0, long_reply},                 // call
      {2, many, keys::none, 1, long_reply | asked_before},  // wait
      {1, 1, keys::none, 1, 0},                             // leave
      {2, many, keys::none, 1, 0},                          // pipeline
      {1, many, keys::all, 0, 0},                           // watch
      {3, 3, keys::none, 1, 0},                             // limits
      {},                                                   // dated and
      {},                                                   // in_database are prefixes
      {1, many, keys::none, 1, complete},                   // subscribers
      {3, many, keys::none, 4, 0},                          // script
      {2, many, keys::none, 2, postponed | allow_oom},      // effects
  };
  static constexpr shape queries[] = {
      {1, 1, keys::first, 0, 0},    // get
      {1, many, keys::all, 0, 0},   // exists
      {1, 1, keys::first, 0, 0},    // strlen
      {1, many, keys::all, 0, 0},   // mget
      {0, 0, keys::none, 0, 0},     // dbsize
      {2, 4, keys::none, 3, 0},     // scan
      {1, 1, keys::first, 0, 3},    // ttl
      {3, 3, keys::first, 6, 0},    // get_range
      {1, 1, keys::first, 0, 0},    // type
      {1, many, keys::all, 0, 0},   // fingerprints
      {2, 2, keys::none, 0, 0},     // guarded
      {1, many, keys::none, 0, 0},  // ask
      {0, 0, keys::none, 0, 0},     // time
      {1, 1, keys::none, 1, 3},     // busiest
      {0, 0, keys::none, 0, 0},     // expiring
      {3, many, keys::none, 4, 0},  // read_script
      {0, 0, keys::none, 0, 0},     // keyspace
  };
  if (what == op::dated || what == op::in_database) return nullptr;
  const auto n = static_cast<uint8_t>(what);
  if (n >= 128) return size_t{n} - 128 < std::size(queries) ? &queries[n - 128] : nullptr;
  return n != 0 && n < std::size(writes) ? &writes[n] : nullptr;
}

bool is_key(keys where, uint32_t position) {
  return where == keys::all || (where == keys::first && position == 0) ||
         (where == keys::every_second && position % 2 == 0);
}

std::string_view check_argument(const shape& s, uint32_t position, std::string_view argument) {
  if (argument.size() > max_value_bytes) return "ERR value is longer than 33554432 bytes";
  if (argument.size() > max_key_bytes && is_key(s.where, position)) return key_too_long;
  if (position < 8 && (s.numbers >> position & 1) != 0 && argument.size() != sizeof(int64_t))
    return "ERR malformed command";
  return {};
}

std::string_view parse_alone(std::string_view bytes, entry& out) {
  if (bytes.size() < 2) return "ERR malformed command";
  out.what = static_cast<op>(bytes[0]);
  out.flags = static_cast<uint8_t>(bytes[1]);
  const shape* s = shape_of(out.what);
  if (s == nullptr) return unknown_operation.text;
  if ((out.flags & ~s->flags) != 0) return "ERR malformed command";
  out.args = arguments(bytes.substr(2));
  out.count = 0;
  std::string_view argument;
  for (arguments rest = out.args; !rest.done(); ++out.count) {
    if (!rest.next(argument)) return "ERR malformed command";
    if (const auto error = check_argument(*s, out.count, argument); !error.empty()) return error;
  }
  if (out.count < s->min || out.count > s->max) return "ERR malformed command";
  if (s->where == keys::every_second && out.count % 2 != 0) return "ERR malformed command";
  if (out.what == op::scan && out.count > 2) {
    arguments rest = out.args;
    rest.take(), rest.take();
    if (rest.take().size() > max_pattern_bytes) return pattern_too_long;
  }
  return {};
}

std::string_view parse_dated(std::string_view bytes, entry& out) {
  if (bytes.size() < 2 || static_cast<op>(bytes[0]) != op::dated) return parse_alone(bytes, out);
  arguments rest(bytes.substr(2));
  out.time_offset = rest.take_number();
  if (bytes[1] != 0 || out.time_offset <= 0) return "ERR malformed command";
  return parse_alone(rest.bytes(), out);
}

std::string_view parse_in_database(std::string_view bytes, entry& out) {
  if (bytes.size() < 2 || static_cast<op>(bytes[0]) != op::in_database)
    return parse_dated(bytes, out);
  out.db = static_cast<uint8_t>(bytes[1]);
  if (out.db == 0 || out.db >= database_count) return "ERR malformed command";
  return parse_dated(bytes.substr(2), out);
}

std::string_view parse_in_session(std::string_view bytes, entry& out) {
  arguments rest(bytes.substr(std::min(bytes.size(), size_t{2})));
  std::string_view number;
  if (!rest.next(out.session) || !rest.next(number) || number.size() != sizeof out.sequence)
    return "ERR malformed command";
  out.sequence = plain_at<uint64_t>(number.data());
  if (bytes[1] != 0 || out.sequence == 0) return "ERR malformed command";
  if (out.session.size() > max_session_id_bytes) return "ERR session id is longer than 128 bytes";
  if (const auto error = parse_in_database(rest.bytes(), out); !error.empty()) return error;
  if (!is_write(out.what) || out.what == op::open_session || out.what == op::pipeline)
    return "ERR malformed command: a session takes a write";
  return {};
}

void put_prefix(op what, std::initializer_list<std::string_view> args, std::string& command) {
  std::string prefix;
  encode(what, 0, args, prefix);
  command.insert(0, prefix);
}

}  // namespace

int64_t arguments::take_number() { return from_bytes<int64_t>(take()).value_or(0); }

void encode(op what, uint8_t flags, std::span<const std::string_view> args, std::string& out) {
  out.clear();
  out.push_back(static_cast<char>(what));
  out.push_back(static_cast<char>(flags));
  append_arguments(args, out);
}

std::string encode(const entry& e) {
  std::string bytes;
  encode(e.what, e.flags, {}, bytes);
  bytes += e.args.bytes();
  if (e.time_offset != 0) put_time_offset(e.time_offset, bytes);
  put_in_database(e.db, bytes);
  if (e.sequence != 0) put_in_session(e.session, e.sequence, bytes);
  return bytes;
}

void append_arguments(std::span<const std::string_view> args, std::string& out) {
  for (const std::string_view argument : args) {
    auto length = argument.size();
    for (; length >= 0x80; length >>= 7) out.push_back(static_cast<char>(length | 0x80));
    out.push_back(static_cast<char>(length));
    out.append(argument);
  }
}

void put_in_session(std::string_view id, uint64_t sequence, std::string& command) {
  put_prefix(op::in_session, {id, as_bytes(sequence)}, command);
}

void put_time_offset(int64_t milliseconds, std::string& command) {
  put_prefix(op::dated, {as_bytes(milliseconds)}, command);
}

void put_in_database(uint8_t db, std::string& command) {
  if (db != 0) command.insert(0, {static_cast<char>(op::in_database), static_cast<char>(db)});
}

void put_in_line(uint64_t client, std::string& command) {
  const std::string_view args[] = {as_bytes(client)};
  entry e;
  parse(command, e);
  std::string head;
  encode(op::wait, e.flags, args, head);
  command.replace(command.size() - e.args.bytes().size() - 2, 2, head);
}

std::string encode_number(int64_t n) { return std::string(as_bytes(n)); }

std::string_view parse(std::string_view bytes, entry& out) {
  out.session = {};
  out.sequence = 0;
  out.time_offset = 0;
  out.db = 0;
  if (!bytes.empty() && static_cast<op>(bytes[0]) == op::in_session)
    return parse_in_session(bytes, out);
  return parse_in_database(bytes, out);
}

bool parse_sequence(std::string_view text, uint64_t& n) {
  const char* end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data(), end, n);
  return error == std::errc{} && stop == end && text[0] != '0';
}

bool parse_integer(std::string_view text, int64_t& n) {
  const char* end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data(), end, n);
  if (error != std::errc{} || stop != end) return false;
  const std::string_view digits = text.substr(text[0] == '-' ? 1 : 0);
  return digits[0] != '0' || text == "0";
}

}  // namespace troupe::kv
