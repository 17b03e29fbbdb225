// The commands on hashes. Those that deal with deadlines are in hash_expiry.cc.
#include "tools/node/kv/commands/hash_access.h"
#include "tools/node/kv/commands/named_entries.h"
#include "tools/node/kv/types/numbers.h"

namespace troupe::kv {
namespace {

void set_fields(call& c, bool returns_ok) {
  if (c.size() % 2 != 0) return c.wrong_number();
  if (!c.are_names(2, 2)) return;
  auto fields = open_hash(c);
  if (!fields) return;
  int64_t added = 0;
  for (size_t i = 2; i < c.size(); i += 2) added += fields->put(c[i], c[i + 1]) ? 1 : 0;
  keep_hash(c, *fields);
  if (returns_ok)
    c.reply.ok();
  else
    c.reply.integer(added);
}
void hset(call& c) { set_fields(c, false); }
void hmset(call& c) { set_fields(c, true); }

void hsetnx(call& c) {
  if (!c.are_names(2, 2)) return;
  auto fields = open_hash(c);
  if (!fields) return;
  if (fields->contains(c[2])) return c.reply.integer(0);
  fields->put(c[2], c[3]);
  keep_hash(c, *fields);
  c.reply.integer(1);
}

void hdel(call& c) {
  auto fields = open_hash(c);
  if (!fields) return;
  int64_t removed = 0;
  for (size_t i = 2; i < c.size(); ++i) removed += fields->erase(c[i]) ? 1 : 0;
  if (removed > 0) keep_hash(c, *fields);
  c.reply.integer(removed);
}

void hincrby(call& c) {
  int64_t by = 0, n = 0;
  if (!c.read(3, by) || !c.are_names(2, 2)) return;
  auto fields = open_hash(c);
  if (!fields) return;
  const auto old = fields->find(c[2]);
  if (old && !parse_integer(*old, n)) return c.reply.error("ERR hash value is not an integer");
  if (__builtin_add_overflow(n, by, &n))
    return c.reply.error("ERR increment or decrement would overflow");
  fields->update(c[2], std::to_string(n));
  keep_hash(c, *fields);
  c.reply.integer(n);
}

template <class Number>
void add_to_field(call& c) {
  Number by{}, n{};
  c.charge(float_cost(c[3]));
  if (!parse_number(c[3], by)) return c.reply.error(not_a_float);
  if (!is_finite(by)) return c.reply.error("ERR value is NaN or Infinity");
  if (!c.are_names(2, 2)) return;
  auto fields = open_hash(c);
  if (!fields) return;
  const auto old = fields->find(c[2]);
  c.charge(float_cost(old.value_or("")));
  if (old && !parse_number(*old, n)) return c.reply.error("ERR hash value is not a float");
  n += by;
  if (!is_finite(n)) return c.reply.error("ERR increment would produce NaN or Infinity");
  const auto text = text_of(n);
  c.charge(float_cost(text));
  fields->update(c[2], text);
  keep_hash(c, *fields);
  c.reply.bulk(text);
}
void hincrbyfloat(call& c) {
  if (c.ctx.version < version_1)
    add_to_field<long double>(c);
  else
    add_to_field<extended>(c);
}

void hget(call& c) {
  if (const auto fields = open_hash(c)) show(c, fields->find(c[2]));
}

void hmget(call& c) {
  const auto fields = open_hash(c);
  if (!fields) return;
  c.reply.begin(group::array, c.size() - 2);
  for (size_t i = 2; i < c.size(); ++i) show(c, fields->find(c[i]));
}

void hlen(call& c) {
  if (const auto fields = open_hash(c)) c.reply.count(fields->length());
}

void hexists(call& c) {
  if (const auto fields = open_hash(c)) c.reply.integer(fields->contains(c[2]) ? 1 : 0);
}

void hstrlen(call& c) {
  const auto fields = open_hash(c);
  if (!fields) return;
  const auto value = fields->find(c[2]);
  c.reply.count(value ? value->size() : 0);
}

void show_all(call& c, group g, bool names, bool values) {
  const auto fields = open_hash(c);
  if (!fields) return;
  c.reply.begin(g, fields->length());
  fields->walk([&](dictionary::entry e) {
    if (names) c.reply.bulk(e.name);
    if (values) c.reply.bulk(e.value);
    return !c.reply.full();
  });
}
void hgetall(call& c) { show_all(c, group::map, true, true); }
void hkeys(call& c) { show_all(c, group::array, true, false); }
void hvals(call& c) { show_all(c, group::array, false, true); }

void hscan(call& c) {
  int64_t cursor = 0;
  if (!read_cursor(c, cursor)) return;
  const auto fields = open_hash(c);
  if (!fields) return;
  const auto show_field = [&](dictionary::entry e) {
    c.reply.bulk(e.name);
    c.reply.bulk(e.value);
  };
  scan(c, cursor, fields->stored(), 2, show_field,
       [&](std::string_view name) { return fields->is_overdue(name); });
}

// The ranks of the stored fields that are not overdue. Empty if none is overdue, as nearly always.
std::vector<uint64_t> ranks_without_overdue(call& c, const hash& fields) {
  std::vector<uint64_t> ranks;
  if (fields.overdue() == 0) return ranks;
  c.borrow(fields.length() * sizeof(uint64_t));
  uint64_t rank = 0;
  fields.stored().walk([&](dictionary::entry e) {
    if (!fields.is_overdue(e.name)) ranks.push_back(rank);
    ++rank;
    return true;
  });
  return ranks;
}

void hrandfield(call& c) {
  int64_t count = 1;
  if (!read_count(c, count, "withvalues")) return;
  const auto fields = open_hash(c);
  if (!fields) return;
  const auto stored_ranks = ranks_without_overdue(c, *fields);
  show_random(c, fields->length(), count, [&](uint64_t rank, bool with_value) {
    const auto e = fields->stored().at(stored_ranks.empty() ? rank : stored_ranks[rank]);
    c.reply.bulk(e.name);
    if (with_value) c.reply.bulk(e.value);
  });
}

constexpr uint32_t reads = in("hash") | in("read"), writes = in("hash") | in("write");
constexpr uint32_t fast = in("fast"), slow = in("slow");

constexpr command table[] = {
    {{"hset", -4, writes | fast, one_key, key_use::write}, hset, bounded},
    {{"hmset", -4, writes | fast, one_key, key_use::write}, hmset, bounded},
    {{"hsetnx", 4, writes | fast, one_key, key_use::write}, hsetnx, bounded},
    {{"hdel", -3, writes | fast, one_key, key_use::write}, hdel, bounded_removal},
    {{"hincrby", 4, writes | fast, one_key, key_use::read_and_write}, hincrby, bounded},
    {{"hincrbyfloat", 4, writes | fast, one_key, key_use::read_and_write}, hincrbyfloat},
    {{"hget", 3, reads | fast, one_key, key_use::read}, hget, bounded},
    {{"hmget", -3, reads | fast, one_key, key_use::read}, hmget},
    {{"hgetall", 2, reads | slow, one_key, key_use::read}, hgetall},
    {{"hkeys", 2, reads | slow, one_key, key_use::read}, hkeys},
    {{"hvals", 2, reads | slow, one_key, key_use::read}, hvals},
    {{"hlen", 2, reads | fast, one_key}, hlen, bounded_number},
    {{"hexists", 3, reads | fast, one_key}, hexists, bounded_number},
    {{"hstrlen", 3, reads | fast, one_key}, hstrlen, bounded_number},
    {{"hscan", -3, reads | slow, one_key, key_use::read}, hscan},
    {{"hrandfield", -2, reads | slow, one_key, key_use::read}, hrandfield},
};
const registration of_hashes{table};

}  // namespace

}  // namespace troupe::kv
