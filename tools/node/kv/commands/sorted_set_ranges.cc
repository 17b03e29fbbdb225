// The commands on ranges of sorted sets: by rank, by score, and by member where these are in
// order.
#include <cmath>
#include <cstdlib>

#include "tools/node/kv/engine/call.h"
#include "tools/node/kv/types/sorted_set.h"

namespace troupe::kv {
namespace {

using direction = sorted_set::direction;
using range = sorted_set::range;

enum class range_kind : uint8_t { by_rank, by_score, by_member };

// One end of a range, of the kind that says what counts.
struct bound {
  bool excludes = false;
  int64_t rank = 0;  // from the end if it is negative
  double score = 0;
  std::optional<std::string_view> member;
  bool is_highest = false;  // without a member: above all of them, or else below
};

struct bounds {
  range_kind kind = range_kind::by_rank;
  bound min, max;
};

// -- words ----------------------------------------------------------------------------------------

// Redis gives these words to strtod(), which takes spaces before a number, and nothing as 0.
bool read_score(std::string_view word, bound& b) {
  b.excludes = word.starts_with('(');
  const std::string text(word.substr(b.excludes ? 1 : 0));
  char* end = nullptr;
  b.score = std::strtod(text.c_str(), &end);
  return *end == '\0' && !std::isnan(b.score);
}

bool read_member(std::string_view word, bound& b) {
  b.is_highest = word == "+";
  if (word == "-" || word == "+") return true;
  b.excludes = word.starts_with('(');
  if (!b.excludes && !word.starts_with('[')) return false;
  b.member = word.substr(1);
  return true;
}

// Both ends, at these words. Nothing if they are malformed; the reply is the error then.
std::optional<bounds> read_bounds(call& c, range_kind kind, size_t min, size_t max) {
  bounds b{kind};
  switch (kind) {
    case range_kind::by_rank:
      if (c.read(min, b.min.rank) && c.read(max, b.max.rank)) return b;
      return std::nullopt;
    case range_kind::by_score:
      if (read_score(c[min], b.min) && read_score(c[max], b.max)) return b;
      c.reply.error("ERR min or max is not a float");
      return std::nullopt;
    case range_kind::by_member:
      if (read_member(c[min], b.min) && read_member(c[max], b.max)) return b;
      c.reply.error("ERR min or max not valid string range item");
      return std::nullopt;
  }
  return std::nullopt;
}

// -- ranks ----------------------------------------------------------------------------------------

range ranks_between(const sorted_set& s, int64_t first, int64_t last) {
  const auto size = static_cast<int64_t>(s.size());
  const auto from_begin = [&](int64_t rank) {
    return std::clamp<int64_t>(rank < 0 ? rank + size : rank, -1, size);
  };
  first = std::max<int64_t>(0, from_begin(first));
  last = std::min(size - 1, from_begin(last));
  return {static_cast<uint64_t>(first), static_cast<uint64_t>(last + 1)};
}

// How many entries are below a bound of members.
uint64_t count_below(const call& c, const sorted_set& s, const bound& b, bool equal_too) {
  if (!b.member) return b.is_highest ? s.size() : 0;
  return c.ctx.version < version_1 ? s.count_below(*b.member, equal_too)
                                   : s.count_in_order(*b.member, equal_too);
}

// The range of entries between the bounds.
range find(const call& c, const sorted_set& s, const bounds& b) {
  switch (b.kind) {
    case range_kind::by_rank:
      return ranks_between(s, b.min.rank, b.max.rank);
    case range_kind::by_score:
      return {s.count_below(b.min.score, b.min.excludes),
              s.count_below(b.max.score, !b.max.excludes)};
    case range_kind::by_member:
      return {count_below(c, s, b.min, b.min.excludes), count_below(c, s, b.max, !b.max.excludes)};
  }
  return {};
}

// -- showing and storing --------------------------------------------------------------------------

struct range_options {
  std::optional<range_kind> kind;
  std::optional<direction> way;
  bool with_scores = false;
  int64_t offset = 0, limit = -1;
};

// False: the reply is an error. What is known already, maybe from the command's name, is no option.
bool read_options(call& c, size_t first, bool stores, range_options& o) {
  for (size_t i = first; i < c.size(); ++i) {
    if (!stores && c.is(i, "withscores")) {
      o.with_scores = true;
    } else if (c.is(i, "limit") && i + 2 < c.size()) {
      if (!c.read(i + 1, o.offset) || !c.read(i + 2, o.limit)) return false;
      i += 2;
    } else if (!o.way && c.is(i, "rev")) {
      o.way = direction::down;
    } else if (!o.kind && c.is(i, "bylex")) {
      o.kind = range_kind::by_member;
    } else if (!o.kind && c.is(i, "byscore")) {
      o.kind = range_kind::by_score;
    } else {
      c.reply.error(syntax_error);
      return false;
    }
  }
  const auto kind = o.kind.value_or(range_kind::by_rank);
  if (o.limit != -1 && kind == range_kind::by_rank) {
    c.reply.error(
        "ERR syntax error, LIMIT is only supported in combination with either BYSCORE "
        "or BYLEX");
    return false;
  }
  if (o.with_scores && kind == range_kind::by_member) {
    c.reply.error("ERR syntax error, WITHSCORES not supported in combination with BYLEX");
    return false;
  }
  return true;
}

// Leaves out the first `offset` entries in this direction, and all after `limit` more.
range limited(range r, direction way, int64_t offset, int64_t limit) {
  if (offset < 0) return {};
  const uint64_t skipped = std::min<uint64_t>(offset, r.size());
  const uint64_t count = std::min<uint64_t>(limit, r.size() - skipped);  // -1 is more than any
  if (way == direction::up) return {r.first + skipped, r.first + skipped + count};
  return {r.end - skipped - count, r.end - skipped};
}

void show(call& c, const sorted_set& s, range r, direction way, bool with_scores) {
  c.reply.begin(with_scores ? group::pairs : group::array, r.size());
  s.walk(r, way, [&](sorted_set::entry e) {
    c.reply.bulk(e.member);
    if (with_scores) c.reply.number(e.score);
    return !c.reply.full();
  });
}

void store(call& c, std::string_view key, const sorted_set& s, range r) {
  auto copies = c.make<sorted_set>();
  s.walk(r, direction::up, [&](sorted_set::entry e) {
    copies.put(e.member, e.score);
    return true;
  });
  c.put(key, copies);
  c.reply.count(copies.size());
}

// The words from `key` on are the sorted set, both ends and options.
void select(call& c, size_t key, range_options o = {}) {
  const bool stores = key > 1;
  if (!read_options(c, key + 3, stores, o)) return;
  const auto kind = o.kind.value_or(range_kind::by_rank);
  const auto way = o.way.value_or(direction::up);
  // Downwards, the higher end is first, but ranks are counted from that end.
  const bool swapped = way == direction::down && kind != range_kind::by_rank;
  const auto b = read_bounds(c, kind, key + (swapped ? 2 : 1), key + (swapped ? 1 : 2));
  if (!b) return;
  const auto s = c.open<sorted_set>(c[key]);
  if (!s) return;
  auto found = find(c, *s, *b);
  if (kind == range_kind::by_rank && way == direction::down)
    found = {s->size() - found.end, s->size() - found.first};
  // Redis takes LIMIT with -1 for ranks, too, and ignores it.
  if (kind != range_kind::by_rank) found = limited(found, way, o.offset, o.limit);
  if (stores)
    store(c, c[1], *s, found);
  else
    show(c, *s, found, way, o.with_scores);
}

void zrange(call& c) { select(c, 1); }
void zrangestore(call& c) { select(c, 2); }
void zrevrange(call& c) { select(c, 1, {range_kind::by_rank, direction::down}); }
void zrangebyscore(call& c) { select(c, 1, {range_kind::by_score, direction::up}); }
void zrevrangebyscore(call& c) { select(c, 1, {range_kind::by_score, direction::down}); }
void zrangebylex(call& c) { select(c, 1, {range_kind::by_member, direction::up}); }
void zrevrangebylex(call& c) { select(c, 1, {range_kind::by_member, direction::down}); }

// -- counting and removing ------------------------------------------------------------------------

void count(call& c, range_kind kind) {
  const auto b = read_bounds(c, kind, 2, 3);
  if (!b) return;
  if (const auto s = c.open<sorted_set>(c[1])) c.reply.count(find(c, *s, *b).size());
}
void zcount(call& c) { count(c, range_kind::by_score); }
void zlexcount(call& c) { count(c, range_kind::by_member); }

void remove(call& c, range_kind kind) {
  const auto b = read_bounds(c, kind, 2, 3);
  if (!b) return;
  auto s = c.open<sorted_set>(c[1]);
  if (!s) return;
  const auto removed = find(c, *s, *b);
  if (removed.size() == s->size() && c.ctx.version >= version_1) {
    c.data().erase(c[1]);
  } else if (removed.size() > 0) {
    s->erase(removed);
    c.keep(c[1], *s);
  }
  c.reply.count(removed.size());
}
void zremrangebyrank(call& c) { remove(c, range_kind::by_rank); }
void zremrangebyscore(call& c) { remove(c, range_kind::by_score); }
void zremrangebylex(call& c) { remove(c, range_kind::by_member); }

constexpr uint32_t reads = in("sortedset") | in("read"), writes = in("sortedset") | in("write");
constexpr uint32_t fast = in("fast"), slow = in("slow");

constexpr command table[] = {
    {{"zrange", -4, reads | slow, one_key, key_use::read}, zrange},
    {{"zrangestore", -5, writes | slow, two_keys, key_use::write, key_use::read}, zrangestore},
    {{"zrevrange", -4, reads | slow, one_key, key_use::read}, zrevrange},
    {{"zrangebyscore", -4, reads | slow, one_key, key_use::read}, zrangebyscore},
    {{"zrevrangebyscore", -4, reads | slow, one_key, key_use::read}, zrevrangebyscore},
    {{"zrangebylex", -4, reads | slow, one_key, key_use::read}, zrangebylex},
    {{"zrevrangebylex", -4, reads | slow, one_key, key_use::read}, zrevrangebylex},
    {{"zcount", 4, reads | fast, one_key, key_use::read}, zcount, bounded_number},
    {{"zlexcount", 4, reads | fast, one_key, key_use::read}, zlexcount},
    {{"zremrangebyrank", 4, writes | slow, one_key, key_use::write}, zremrangebyrank, frees},
    {{"zremrangebyscore", 4, writes | slow, one_key, key_use::write}, zremrangebyscore, frees},
    {{"zremrangebylex", 4, writes | slow, one_key, key_use::write}, zremrangebylex, frees},
};
const registration of_sorted_set_ranges{table};

}  // namespace

}  // namespace troupe::kv
