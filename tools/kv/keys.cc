// The commands on keys of every type.
#include <limits>

#include "tools/kv/functions.h"
#include "tools/kv/glob.h"

namespace troupe::kv {
namespace {

// A value that moves to another key.
struct content {
  std::string bytes;
  log_time expires;
  value_type type;
};

std::optional<content> content_at(call& c, std::string_view key) {
  const auto found = c.data().find(key);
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
  if (!value) return c.error("ERR no such key"), false;
  if (from == to) return true;
  c.data().forget(from);
  put(c, to, *std::move(value));
  return true;
}

void rename(call& c) {
  if (rename(c, c[1], c[2])) c.ok();
}

void renamenx(call& c) {
  const bool is_free = !c.data().find(c[2]);
  if (!is_free && !c.data().find(c[1])) return c.error("ERR no such key");
  if (!is_free) return c.integer(0);
  if (rename(c, c[1], c[2])) c.integer(1);
}

// COPY from to [DB 0] [REPLACE]
void copy(call& c) {
  bool replace = false;
  for (size_t i = 3; i < c.size(); ++i) {
    int64_t db = 0;
    if (c.is(i, "replace")) {
      replace = true;
    } else if (c.is(i, "db") && i + 1 < c.size()) {
      if (!c.read(++i, db)) return;
      if (db != 0) return c.error("ERR DB index is out of range");
    } else {
      return c.error(syntax_error);
    }
  }
  if (c[1] == c[2]) return c.error("ERR source and destination objects are the same");
  auto value = content_at(c, c[1]);
  if (!value || (!replace && c.data().find(c[2]))) return c.integer(0);
  if (value->type != value_type::string)
    value->bytes = std::string(mark_of(value->bytes)) +
                   tree::copy(c.data().collections(), roots_of(value->bytes));
  put(c, c[2], *std::move(value));
  c.integer(1);
}

void keys(call& c) {
  if (c[1].size() > max_pattern_bytes) return c.error(pattern_too_long);
  uint64_t found = 0;
  const auto visit = [&](std::string_view key) {
    if (!glob_match(c[1], key)) return;
    c.bulk(key);
    ++found;
  };
  c.data().scan(0, std::numeric_limits<uint64_t>::max(), visit, [&] { return !c.full(); });
  c.begin_at(0, group::array, found);
}

// The first key from a random hash on.
void randomkey(call& c) {
  for (const uint64_t from : {c.random(store::hash_limit), uint64_t{0}}) {
    const auto show = [&](std::string_view key) {
      if (c.mark() == 0) c.bulk(key);
    };
    c.data().scan(from, UINT64_MAX, show, [&] { return c.mark() == 0; });
    if (c.mark() > 0) return;
  }
  c.nil();
}

// The names that Redis has for encodings like these.
std::string_view encoding_of(call& c, const store::value& v) {
  if (v.type == value_type::string && v.size > 44) return "raw";
  const auto bytes = c.data().read(v);
  int64_t n = 0;
  if (v.type == value_type::string) return parse_integer(bytes, n) ? "int" : "embstr";
  if (v.type == value_type::list) return "quicklist";
  auto roots = roots_of(bytes);
  const bool is_small = !tree(c.data().collections(), roots).has_pages();
  if (v.type == value_type::sorted_set) return is_small ? "listpack" : "skiplist";
  return is_small && v.type == value_type::hash ? "listpack" : "hashtable";
}

// OBJECT ENCODING, and what monitors ask besides.
void object(call& c) {
  const auto found = c.size() == 3 ? c.data().find(c[2]) : std::nullopt;
  const bool known = c.is(1, "encoding") || c.is(1, "refcount") || c.is(1, "idletime");
  if (!known || c.size() != 3)
    return c.error("ERR unknown subcommand or wrong number of arguments for 'object'");
  if (!found) return c.nil();
  if (c.is(1, "encoding")) return c.bulk(encoding_of(c, *found));
  c.integer(c.is(1, "refcount") ? 1 : 0);
}

// It changes nothing, but only a write has an entry in the log.
void logindex(call& c) { c.integer(static_cast<int64_t>(c.now().value)); }

constexpr uint32_t keyspace = in("keyspace"), fast = in("fast"), slow = in("slow");
constexpr uint32_t reads = keyspace | in("read"), writes = keyspace | in("write");

constexpr function table[] = {
    {{"rename", 3, writes | slow, two_keys, key_use::read_and_write, key_use::write}, rename},
    {{"renamenx", 3, writes | fast, two_keys, key_use::read_and_write, key_use::write}, renamenx},
    {{"copy", -3, writes | slow, two_keys, key_use::read, key_use::write}, copy},
    {{"keys", 2, reads | slow | in("dangerous")}, keys},
    {{"randomkey", 1, reads | slow}, randomkey},
    {{"object", -2, reads | slow, {2, 2}}, object},
    {{"logindex", 1, in("write") | fast}, logindex},
};

}  // namespace

std::span<const function> key_functions() { return table; }

}  // namespace troupe::kv
