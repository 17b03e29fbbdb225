// The commands on sorted sets and their members. Those on ranges are in sorted_set_ranges.cc, and
// those on several sets in sorted_set_unions.cc.
#include <cmath>

#include "absl/container/fixed_array.h"
#include "tools/node/kv/commands/named_entries.h"
#include "tools/node/kv/commands/pop_words.h"
#include "tools/node/kv/engine/call.h"
#include "tools/node/kv/types/sorted_set.h"

namespace troupe::kv {
namespace {

using direction = sorted_set::direction;

// -- adding ---------------------------------------------------------------------------------------

struct zadd_options {
  bool nx = false, xx = false, gt = false, lt = false, ch = false, incr = false;

  // Whether a member that has the score `old`, or is not there, may get the score `now`.
  bool allow(std::optional<double> old, double now) const {
    if (!old) return !xx;
    return !nx && !(gt && now <= *old) && !(lt && now >= *old);
  }
};

// Steps to the first score.
zadd_options read_options(call& c, size_t& at) {
  zadd_options o;
  while (at < c.size() && c.read_flag(at, {{"nx", &o.nx},
                                           {"xx", &o.xx},
                                           {"gt", &o.gt},
                                           {"lt", &o.lt},
                                           {"ch", &o.ch},
                                           {"incr", &o.incr}}))
    ++at;
  return o;
}

// In Redis, the increment of ZINCRBY may be an option of ZADD, too.
void add(call& c, bool increases) {
  size_t first = 2;
  auto options = read_options(c, first);
  options.incr |= increases;
  const size_t count = (c.size() - first) / 2;
  if (count == 0 || c.size() != first + 2 * count) return c.reply.error(syntax_error);
  if (options.nx && options.xx)
    return c.reply.error("ERR XX and NX options at the same time are not compatible");
  if (options.nx + options.gt + options.lt > 1)
    return c.reply.error("ERR GT, LT, and/or NX options at the same time are not compatible");
  if (options.incr && count > 1)
    return c.reply.error("ERR INCR option supports a single increment-element pair");
  absl::FixedArray<double> scores(count);
  for (size_t i = 0; i < count; ++i)
    if (!c.read(first + 2 * i, scores[i])) return;
  if (!c.are_names(first + 1, 2)) return;
  auto members = c.open<sorted_set>(c[1]);
  if (!members) return;
  int64_t added = 0, changed = 0;
  std::optional<double> last;
  for (size_t i = 0; i < count; ++i) {
    const auto member = c[first + 2 * i + 1];
    const auto old = members->score_of(member);
    const double score = options.incr && old ? *old + scores[i] : scores[i];
    // This is only so for INCR, which has one member.
    if (std::isnan(score)) return c.reply.error("ERR resulting score is not a number (NaN)");
    if (!options.allow(old, score)) continue;
    last = score;
    if (score == old) continue;
    members->put(member, score);
    ++(old ? changed : added);
  }
  if (added + changed > 0) c.keep(c[1], *members);
  if (options.incr) return last ? c.reply.number(*last) : c.reply.nil();
  c.reply.integer(added + (options.ch ? changed : 0));
}

void zadd(call& c) { add(c, false); }
void zincrby(call& c) { add(c, true); }

// -- members --------------------------------------------------------------------------------------

void show(call& c, std::optional<double> score) {
  if (score)
    c.reply.number(*score);
  else
    c.reply.nil();
}

void zscore(call& c) {
  if (const auto members = c.open<sorted_set>(c[1])) show(c, members->score_of(c[2]));
}

void zmscore(call& c) {
  const auto members = c.open<sorted_set>(c[1]);
  if (!members) return;
  c.reply.begin(group::marked, c.size() - 2);
  for (size_t i = 2; i < c.size(); ++i) show(c, members->score_of(c[i]));
}

void zcard(call& c) {
  if (const auto members = c.open<sorted_set>(c[1])) c.reply.count(members->size());
}

void show_rank(call& c, direction d) {
  const bool with_score = c.size() == 4;
  if (c.size() > 4) return c.wrong_number();
  if (with_score && !c.is(3, "withscore")) return c.reply.error(syntax_error);
  const auto members = c.open<sorted_set>(c[1]);
  if (!members) return;
  const auto rank = members->rank_of(c[2]);
  if (!rank) return with_score ? c.reply.nil_array() : c.reply.nil();
  if (with_score) c.reply.begin(group::marked, 2);
  c.reply.count(d == direction::up ? *rank : members->size() - 1 - *rank);
  if (with_score) c.reply.number(members->score_of(c[2]).value_or(0));
}
void zrank(call& c) { show_rank(c, direction::up); }
void zrevrank(call& c) { show_rank(c, direction::down); }

void zscan(call& c) {
  int64_t cursor = 0;
  if (!read_cursor(c, cursor)) return;
  const auto members = c.open<sorted_set>(c[1]);
  if (!members) return;
  scan(c, cursor, members->members(), 2, [&](dictionary::entry e) {
    c.reply.bulk(e.name);
    c.reply.bulk(resp::text_of(sorted_set::score_in(e.value)));
  });
}

void zrandmember(call& c) {
  int64_t count = 1;
  if (!read_count(c, count, "withscores")) return;
  const auto members = c.open<sorted_set>(c[1]);
  if (!members) return;
  show_random(c, members->size(), count, [&](uint64_t rank, bool with_score) {
    const auto e = members->at(rank);
    c.reply.bulk(e.member);
    if (with_score) c.reply.number(e.score);
  });
}

// -- popping --------------------------------------------------------------------------------------

// Takes the first entries in this direction; there are as many.
void take(call& c, std::string_view key, sorted_set& from, direction d, uint64_t count,
          bool each_in_array = false) {
  const uint64_t size = from.size();
  const auto taken =
      d == direction::up ? sorted_set::range{0, count} : sorted_set::range{size - count, size};
  from.walk(taken, d, [&](sorted_set::entry e) {
    if (each_in_array) c.reply.begin(group::marked, 2);
    c.reply.bulk(e.member);
    c.reply.number(e.score);
    return !c.reply.full();
  });
  if (!c.reply.may_return(c.reply.mark())) return;
  from.erase(taken);
  c.keep(key, from);
}

void pop(call& c, direction d) {
  if (c.size() > 3) return c.reply.error(syntax_error);
  int64_t most = 1;
  if (c.size() == 3 && !c.read(2, most, not_positive, 0)) return;
  auto members = c.open<sorted_set>(c[1]);
  if (!members) return;
  const auto count = std::min<uint64_t>(most, members->size());
  if (count == 0) return c.reply.begin(group::array, 0);
  if (c.size() == 3)
    c.reply.begin(group::pairs, count);
  else
    c.reply.begin(group::marked, 2);
  take(c, c[1], *members, d, count);
}
void zpopmin(call& c) { pop(c, direction::up); }
void zpopmax(call& c) { pop(c, direction::down); }

// The first of the keys that has members for this client, or nothing, with a reply.
struct keyed_set {
  std::string_view key;
  sorted_set members;
  uint64_t free;  // of the members: those for this client
};
std::optional<keyed_set> open_first(call& c, words keys) {
  for (const auto key : keys) {
    auto members = c.open<sorted_set>(key);
    if (!members) return std::nullopt;
    if (const auto free = c.free(key, *members); free > 0) return keyed_set{key, *members, free};
  }
  c.reply.nil_array();
  return std::nullopt;
}

void blocking_pop(call& c, direction d) {
  const size_t last = c.size() - 1;
  if (!c.is_timeout(last)) return;
  auto from = open_first(c, c.all().subspan(1, last - 1));
  if (!from) return;
  c.reply.begin(group::marked, 3);
  c.reply.bulk(from->key);
  take(c, from->key, from->members, d, 1);
}
void bzpopmin(call& c) { blocking_pop(c, direction::up); }
void bzpopmax(call& c) { blocking_pop(c, direction::down); }

void pop_several(call& c, size_t first, size_t timeout) {
  const auto w = read_pop(c, first, timeout, "min", "max");
  if (!w) return;
  auto from = open_first(c, w->keys);
  if (!from) return;
  const auto count = std::min<uint64_t>(w->most, from->free);
  c.reply.begin(group::marked, 2);
  c.reply.bulk(from->key);
  c.reply.begin(group::array, count);
  take(c, from->key, from->members, w->from_front ? direction::up : direction::down, count, true);
}
void zmpop(call& c) { pop_several(c, 1, 0); }
void bzmpop(call& c) { pop_several(c, 2, 1); }

constexpr uint32_t reads = in("sortedset") | in("read"), writes = in("sortedset") | in("write");
constexpr uint32_t fast = in("fast"), slow = in("slow"), blocking = in("blocking");
constexpr key_words counted_keys{.counted = 1}, all_but_last{1, -2};
constexpr auto both = key_use::read_and_write;

constexpr traits of_ranks{.options_since = 3, .bounded_up_to = few_words};

constexpr command table[] = {
    {{"zadd", -4, writes | fast, one_key, key_use::write}, zadd, bounded},
    {{"zincrby", 4, writes | fast, one_key, key_use::read_and_write}, zincrby, bounded},
    {{"zrem", -3, writes | fast, one_key, key_use::write},
     remove_members<sorted_set>,
     bounded_removal},
    {{"zscore", 3, reads | fast, one_key, key_use::read}, zscore, bounded},
    {{"zmscore", -3, reads | fast, one_key, key_use::read}, zmscore},
    {{"zcard", 2, reads | fast, one_key}, zcard, bounded_number},
    {{"zrank", -3, reads | fast, one_key, key_use::read}, zrank, of_ranks},
    {{"zrevrank", -3, reads | fast, one_key, key_use::read}, zrevrank, of_ranks},
    {{"zscan", -3, reads | slow, one_key, key_use::read}, zscan},
    {{"zrandmember", -2, reads | slow, one_key, key_use::read}, zrandmember},
    {{"zpopmin", -2, writes | fast, one_key, both}, zpopmin, pops_one},
    {{"zpopmax", -2, writes | fast, one_key, both}, zpopmax, pops_one},
    {{"zmpop", -4, writes | slow, counted_keys, both}, zmpop, pops},
    {{"bzpopmin", -3, writes | fast | blocking, all_but_last, both}, bzpopmin, blocking_pop_at(-1)},
    {{"bzpopmax", -3, writes | fast | blocking, all_but_last, both}, bzpopmax, blocking_pop_at(-1)},
    {{"bzmpop", -5, writes | slow | blocking, {.counted = 2}, both}, bzmpop, blocking_pop_at(1)},
};
const registration of_sorted_sets{table};

}  // namespace

}  // namespace troupe::kv
