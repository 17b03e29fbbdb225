// The commands on keys of every type.
#include <algorithm>
#include <limits>
#include <vector>

#include "tools/node/kv/commands/named_entries.h"
#include "tools/node/kv/engine/call.h"
#include "tools/node/kv/engine/databases.h"
#include "tools/node/resp/text.h"

namespace troupe::kv {
namespace {

void del(call& c) {
  int64_t count = 0;
  for (const auto key : c.all().subspan(1)) count += c.data().erase(key) ? 1 : 0;
  c.reply.integer(count);
}

void exists(call& c) {
  int64_t count = 0;
  for (const auto key : c.all().subspan(1)) count += c.find(key) ? 1 : 0;
  c.reply.integer(count);
}

std::string_view type_at(call& c, std::string_view key) {
  const auto value = c.find(key);
  return value ? type_names[static_cast<size_t>(value->type)] : "none";
}
void type(call& c) { c.reply.word(type_at(c, c[1])); }

void dbsize(call& c) {
  const auto& selected = c.data().selected();
  c.reply.count(selected ? c.data().size_of(selected->space) : c.data().size());
}

void flush(call& c) {
  if (c.size() > 2 || (c.size() == 2 && !c.is(1, "sync") && !c.is(1, "async")))
    return c.reply.error(syntax_error);
  if (c.name() == "flushall")
    c.data().clear();
  else if (!databases(c.data()).flush(c.ctx.db))
    return c.reply.error("ERR too many calls of FLUSHDB since the last FLUSHALL");
  c.ctx.changes_other_keys = c.ctx.version >= version_1;
  c.reply.ok();
}

bool read_database(call& c, size_t i, uint8_t& db, std::string_view error = not_an_integer) {
  int64_t n = 0;
  if (!c.read(i, n, error)) return false;
  db = static_cast<uint8_t>(n);
  const int64_t count = c.ctx.version < version_1 ? 1 : database_count;
  return (n >= 0 && n < count) || (c.reply.error(no_such_database), false);
}

void swapdb(call& c) {
  int64_t n = 0;
  uint8_t one = 0, other = 0;
  if (!c.read(1, n, "ERR invalid first DB index") || !c.read(2, n, "ERR invalid second DB index") ||
      !read_database(c, 1, one) || !read_database(c, 2, other))
    return;
  if (one != other) databases(c.data()).swap(one, other);
  c.ctx.changes_other_keys = true;
  c.reply.ok();
}

// A value that moves to another key.
struct content {
  std::string bytes;
  log_time expires;
  value_type type;
};

std::optional<content> content_at(call& c, std::string_view key) {
  const auto found = c.find(key);
  if (!found) return std::nullopt;
  return content{std::string(c.data().read(*found)), found->expires, found->type};
}

// A collection has changed, too, for a client that watches its new key.
void put(call& c, std::string_view key, content v) {
  if (v.type != value_type::string) v.bytes = new_collection(c.now()).append(roots_of(v.bytes));
  c.data().put(key, v.bytes, v.expires, v.type);
}

// Returns whether there is a key to rename.
bool rename(call& c, std::string_view from, std::string_view to) {
  auto value = content_at(c, from);
  if (!value) {
    c.reply.error("ERR no such key");
    return false;
  }
  if (from == to) return true;
  c.data().forget(from);
  put(c, to, *std::move(value));
  return true;
}

void rename(call& c) {
  if (rename(c, c[1], c[2])) c.reply.ok();
}

void renamenx(call& c) {
  const bool is_free = !c.find(c[2]);
  if (!is_free && !c.find(c[1])) return c.reply.error("ERR no such key");
  if (!is_free) return c.reply.integer(0);
  if (rename(c, c[1], c[2])) c.reply.integer(1);
}

constexpr std::string_view same_object = "ERR source and destination objects are the same";

void move(call& c) {
  uint8_t db = 0;
  if (!read_database(c, 2, db)) return;
  if (db == c.ctx.db) return c.reply.error(same_object);
  const auto is_taken = [&] {
    const selected_database target(c.data(), db);
    return c.find(c[1]).has_value();
  };
  auto value = content_at(c, c[1]);
  if (!value || is_taken()) return c.reply.integer(0);
  c.data().forget(c[1]);
  const selected_database target(c.data(), db);
  put(c, c[1], *std::move(value));
  c.ctx.changes_other_keys = true;
  c.reply.integer(1);
}

// COPY from to [DB number] [REPLACE]
void copy(call& c) {
  bool replace = false;
  uint8_t db = c.ctx.db;
  for (size_t i = 3; i < c.size(); ++i) {
    if (c.is(i, "replace")) {
      replace = true;
    } else if (c.is(i, "db") && i + 1 < c.size()) {
      if (!read_database(c, ++i, db)) return;
    } else {
      return c.reply.error(syntax_error);
    }
  }
  if (c[1] == c[2] && db == c.ctx.db) return c.reply.error(same_object);
  auto value = content_at(c, c[1]);
  std::optional<selected_database> target;
  if (db != c.ctx.db) {
    target.emplace(c.data(), db);
    c.ctx.changes_other_keys = true;
  }
  if (!value || (!replace && c.find(c[2]))) return c.reply.integer(0);
  if (value->type != value_type::string)
    value->bytes = std::string(mark_of(value->bytes)) +
                   tree::copy(c.data().collections(), roots_of(value->bytes));
  put(c, c[2], *std::move(value));
  c.reply.integer(1);
}

void keys(call& c) {
  if (c[1].size() > max_pattern_bytes) return c.reply.error(pattern_too_long);
  uint64_t found = 0;
  const auto visit = [&](std::string_view key) {
    c.reply.bulk(key);
    ++found;
  };
  c.scan(0, std::numeric_limits<uint64_t>::max(), c[1], visit, [&] { return !c.reply.full(); });
  c.reply.begin_at(0, group::array, found);
}

// SCAN cursor [MATCH pattern] [COUNT count] [TYPE type]
void scan(call& c) {
  // At most 48 bits, so that a signed integer holds every cursor.
  int64_t cursor = 0;
  if (!c.read(1, cursor, "ERR invalid cursor", 0)) return;
  const auto o = read_scan_options(c, 2, /*of_keys=*/true);
  if (!o) return;
  std::string page;
  uint64_t found = 0;
  const auto visit = [&](std::string_view key) {
    if (!o->type.empty() && !same_word(o->type, type_at(c, key))) return;
    resp::append_bulk(page, key);
    ++found;
  };
  const auto has_room = [&] { return page.size() < std::min(page_bytes, c.reply.most()); };
  const uint64_t next = c.scan(cursor, o->count, o->pattern, visit, has_room);
  c.reply.append(page);
  c.reply.begin_page(2, std::to_string(next), found);
}

// One of the keys that follow a random hash. The first alone, as in version 0, would favour keys
// behind large gaps. A script may have to skip many keys that it has deleted, so it draws one of
// fewer places first, and reads only up to there.
void randomkey(call& c) {
  const bool draws_first = c.ctx.script_has_written;
  const size_t window = c.ctx.version < version_1 ? 1 : draws_first ? 1 + c.random(8) : 64;
  const uint64_t start = c.random(database::hash_limit);
  std::vector<std::string> some;
  bool wrapped = false, done = false;
  const auto take = [&](std::string_view key) {
    done |= some.size() == window || (wrapped && database::hash_of(c.data().stored(key)) >= start);
    if (!done) some.emplace_back(key);
  };
  const auto go_on = [&] { return !done && some.size() < window; };
  c.scan(start, UINT64_MAX, std::nullopt, take, go_on);
  wrapped = true;
  if (go_on()) c.scan(0, UINT64_MAX, std::nullopt, take, go_on);
  if (some.empty()) return c.reply.nil();
  if (draws_first && some.size() == window) return c.reply.bulk(some.back());
  c.reply.bulk(some[some.size() == 1 ? 0 : c.random(some.size())]);
}

// The names that Redis has for encodings like these.
std::string_view encoding_of(call& c, const database::value& v) {
  if (v.type == value_type::string && v.size > 44) return "raw";
  const auto bytes = c.data().read(v);
  int64_t n = 0;
  if (v.type == value_type::string) return parse_integer(bytes, n) ? "int" : "embstr";
  if (v.type == value_type::list) return "quicklist";
  if (v.type == value_type::stream) return "stream";
  auto roots = roots_of(bytes);
  const bool is_small = !tree(c.data().collections(), roots).has_pages();
  if (v.type == value_type::sorted_set) return is_small ? "listpack" : "skiplist";
  return is_small && v.type == value_type::hash ? "listpack" : "hashtable";
}

// OBJECT ENCODING, and what monitors ask besides.
void object(call& c) {
  const bool known = c.is(1, "encoding") || c.is(1, "refcount") || c.is(1, "idletime");
  if (!known || c.size() != 3)
    return c.reply.error("ERR unknown subcommand or wrong number of arguments for 'object'");
  const auto found = c.find(c[2]);
  if (!found) return c.reply.nil();
  if (c.is(1, "encoding")) return c.reply.bulk(encoding_of(c, *found));
  if (c.is(1, "refcount")) return c.reply.integer(1);
  // Reads are not in the log, so no replica knows when a key was last used. Redis refuses too when
  // its eviction policy does not need that time.
  if (c.ctx.version < version_1)
    c.reply.integer(0);
  else
    c.reply.error("ERR idle time is not tracked");
}

// MEMORY USAGE key [SAMPLES count]: what the key counts for in the quota.
void memory(call& c) {
  if (!c.is(1, "usage") || c.size() < 3)
    return c.reply.error("ERR unknown subcommand or wrong number of arguments for 'memory'");
  int64_t samples = 5;
  for (size_t i = 3; i < c.size(); i += 2) {
    if (!c.is(i, "samples") || i + 1 == c.size()) return c.reply.error(syntax_error);
    if (!c.read(i + 1, samples)) return;
    if (samples < 0) return c.reply.error(syntax_error);
  }
  const auto found = c.find(c[2]);
  if (!found) return c.reply.nil();
  uint64_t bytes = c[2].size() + found->size + store::overhead;
  if (found->type != value_type::string) {
    const std::string roots(roots_of(c.data().read(*found)));
    bytes +=
        tree::bytes_in_pages(c.data().collections(), roots, samples == 0 ? UINT32_MAX : samples);
  }
  c.reply.count(bytes);
}

// It changes nothing, but only a write has an entry in the log.
void logindex(call& c) { c.reply.integer(static_cast<int64_t>(c.now().value)); }

constexpr uint32_t keyspace = in("keyspace"), fast = in("fast"), slow = in("slow");
constexpr uint32_t reads = keyspace | in("read"), writes = keyspace | in("write");

constexpr uint32_t dangerous = in("dangerous") | slow;

constexpr command table[] = {
    {{"del", -2, writes | slow, all_keys, key_use::write}, del, bounded_removal},
    {{"unlink", -2, writes | fast, all_keys, key_use::write}, del, bounded_removal},
    {{"exists", -2, reads | fast, all_keys}, exists, bounded_number},
    {{"touch", -2, reads | fast, all_keys}, exists, bounded_number},
    {{"type", 2, reads | fast, one_key}, type, bounded_number},
    {{"dbsize", 1, reads | fast}, dbsize, bounded_number},
    {{"flushall", -1, writes | dangerous}, flush, frees},
    {{"flushdb", -1, writes | dangerous}, flush, frees},
    {{"swapdb", 3, writes | fast | in("dangerous")}, swapdb, {.since = 1, .frees = true}},
    {{"move", 3, writes | fast, one_key, key_use::read_and_write},
     move,
     {.since = 1, .frees = true}},
    {{"scan", -2, reads | slow}, scan},
    {{"rename", 3, writes | slow, two_keys, key_use::read_and_write, key_use::write},
     rename,
     frees},
    {{"renamenx", 3, writes | fast, two_keys, key_use::read_and_write, key_use::write},
     renamenx,
     frees},
    {{"copy", -3, writes | slow, two_keys, key_use::read, key_use::write}, copy},
    {{"keys", 2, reads | dangerous}, keys},
    {{"randomkey", 1, reads | slow}, randomkey},
    {{"object", -2, reads | slow, {2, 2}}, object},
    {{"object|encoding", 3, reads | slow, {2, 2}}},
    {{"object|refcount", 3, reads | slow, {2, 2}}},
    {{"object|idletime", 3, reads | slow, {2, 2}}},
    {{"memory", -2, slow, {2, 2}}, memory, {.since = 1, .short_reply = true}},
    {{"memory|usage", -3, in("read") | slow, {2, 2}}},
    {{"logindex", 1, in("write") | fast}, logindex, bounded},
};
const registration of_keys{table};

}  // namespace

}  // namespace troupe::kv
