// The commands on lists.
#include <algorithm>
#include <functional>
#include <limits>
#include <vector>

#include "tools/node/kv/commands/pop_words.h"
#include "tools/node/kv/engine/call.h"
#include "tools/node/kv/types/types.h"

namespace troupe::kv {
namespace {

enum class list_end : uint8_t { left, right };

bool read_end(call& c, size_t i, list_end& end) {
  return c.read_one_of(i, end, {{"left", list_end::left}, {"right", list_end::right}});
}

// -- elements come and go at the ends -------------------------------------------------------------

void push(call& c, list_end to, bool creates) {
  auto elements = c.open<list>(c[1]);
  if (!elements) return;
  if (elements->size() == 0 && !creates) return c.reply.integer(0);
  for (size_t i = 2; i < c.size(); ++i)
    elements->insert(to == list_end::left ? 0 : elements->size(), {{}, c[i]});
  c.keep(c[1], *elements);
  c.reply.count(elements->size());
}
void lpush(call& c) { push(c, list_end::left, true); }
void rpush(call& c) { push(c, list_end::right, true); }
void lpushx(call& c) { push(c, list_end::left, false); }
void rpushx(call& c) { push(c, list_end::right, false); }

// Moves an element to the reply, or an array of up to `most` if that is a number.
void take(call& c, std::string_view key, list& from, list_end end, std::optional<int64_t> most) {
  const uint64_t size = from.size(), count = std::min<uint64_t>(size, most.value_or(1));
  if (most) c.reply.begin(group::array, count);
  if (count == 0) return;
  uint64_t left = count;
  const auto show = [&](tree::entry e) {
    c.reply.bulk(e.value);
    return --left > 0 && !c.reply.full();
  };
  if (end == list_end::left)
    from.walk(0, show);
  else
    from.walk_back(size - 1, show);
  if (!c.reply.may_return(c.reply.mark())) return;
  from.erase(end == list_end::left ? 0 : size - count, count);
  c.keep(key, from);
}

void pop(call& c, list_end from) {
  if (c.size() > 3) return c.wrong_number();
  std::optional<int64_t> most;
  if (c.size() == 3 && !c.read(2, most.emplace(), not_positive, 0)) return;
  auto elements = c.open<list>(c[1]);
  if (!elements) return;
  if (elements->size() == 0) return most ? c.reply.nil_array() : c.reply.nil();
  take(c, c[1], *elements, from, most);
}
void lpop(call& c) { pop(c, list_end::left); }
void rpop(call& c) { pop(c, list_end::right); }

// Takes from the first of the lists that there is.
void take_from_first(call& c, words keys, list_end end, std::optional<int64_t> most) {
  for (const auto key : keys) {
    auto elements = c.open<list>(key);
    if (!elements) return;
    const auto free = static_cast<int64_t>(c.free(key, *elements));
    if (free == 0) continue;
    if (most) most = std::min(*most, free);
    c.reply.begin(group::array, 2);
    c.reply.bulk(key);
    return take(c, key, *elements, end, most);
  }
  c.reply.nil_array();
}

void blocking_pop(call& c, list_end from) {
  const size_t last = c.size() - 1;
  if (c.is_timeout(last)) take_from_first(c, c.all().subspan(1, last - 1), from, std::nullopt);
}
void blpop(call& c) { blocking_pop(c, list_end::left); }
void brpop(call& c) { blocking_pop(c, list_end::right); }

void pop_several(call& c, size_t first, size_t timeout) {
  const auto w = read_pop(c, first, timeout, "left", "right");
  if (w) take_from_first(c, w->keys, w->from_front ? list_end::left : list_end::right, w->most);
}
void lmpop(call& c) { pop_several(c, 1, 0); }
void blmpop(call& c) { pop_several(c, 2, 1); }

void move(call& c, list_end from, list_end to) {
  auto source = c.open<list>(c[1]);
  if (!source) return;
  if (c.free(c[1], *source) == 0) return c.reply.nil();
  auto other = c.open<list>(c[2]);
  if (!other) return;
  list& target = c[1] == c[2] ? *source : *other;
  const uint64_t rank = from == list_end::left ? 0 : source->size() - 1;
  const std::string value(source->at(rank).value);
  c.reply.bulk(value);
  if (!c.reply.may_return(c.reply.mark())) return;
  source->erase(rank);
  target.insert(to == list_end::left ? 0 : target.size(), {{}, value});
  c.keep(c[1], *source);
  c.keep(c[2], target);
}
void lmove(call& c) {
  list_end from{}, to{};
  if (read_end(c, 3, from) && read_end(c, 4, to)) move(c, from, to);
}
void blmove(call& c) {
  list_end from{}, to{};
  if (read_end(c, 3, from) && read_end(c, 4, to) && c.is_timeout(5)) move(c, from, to);
}
void rpoplpush(call& c) { move(c, list_end::right, list_end::left); }
void brpoplpush(call& c) {
  if (c.is_timeout(3)) rpoplpush(c);
}

// -- by index, which counts from the end if it is negative ----------------------------------------

struct list_part {
  uint64_t first = 0, count = 0;
};
list_part part_of(const list& elements, int64_t first, int64_t last) {
  const auto size = static_cast<int64_t>(elements.size());
  first = std::max<int64_t>(0, first < 0 ? first + size : first);
  last = std::min(size - 1, last < 0 ? last + size : last);
  if (first > last) return {};
  return {static_cast<uint64_t>(first), static_cast<uint64_t>(last - first + 1)};
}

void llen(call& c) {
  if (const auto elements = c.open<list>(c[1])) c.reply.count(elements->size());
}

void lrange(call& c) {
  int64_t first = 0, last = 0;
  if (!c.read(2, first) || !c.read(3, last)) return;
  const auto elements = c.open<list>(c[1]);
  if (!elements) return;
  auto [rank, left] = part_of(*elements, first, last);
  c.reply.begin(group::array, left);
  if (left == 0) return;
  elements->walk(rank, [&](tree::entry e) {
    c.reply.bulk(e.value);
    return --left > 0 && !c.reply.full();
  });
}

void ltrim(call& c) {
  int64_t first = 0, last = 0;
  if (!c.read(2, first) || !c.read(3, last)) return;
  auto elements = c.open<list>(c[1]);
  if (!elements) return;
  if (elements->size() > 0) {
    const auto [rank, count] = part_of(*elements, first, last);
    elements->erase(rank + count, elements->size() - rank - count);
    elements->erase(0, rank);
    c.keep(c[1], *elements);
  }
  c.reply.ok();
}

void lindex(call& c) {
  const auto elements = c.open<list>(c[1]);
  if (!elements) return;
  int64_t index = 0;
  if (elements->size() == 0) return c.reply.nil();
  if (!c.read(2, index)) return;
  const auto [rank, count] = part_of(*elements, index, index);
  if (count == 0)
    c.reply.nil();
  else
    c.reply.bulk(elements->at(rank).value);
}

void lset(call& c) {
  auto elements = c.open<list>(c[1]);
  if (!elements) return;
  int64_t index = 0;
  if (elements->size() == 0) return c.reply.error("ERR no such key");
  if (!c.read(2, index)) return;
  const auto [rank, count] = part_of(*elements, index, index);
  if (count == 0) return c.reply.error("ERR index out of range");
  elements->replace(rank, {{}, c[3]});
  c.keep(c[1], *elements);
  c.reply.ok();
}

// -- by value -------------------------------------------------------------------------------------

constexpr uint64_t no_bound = std::numeric_limits<uint64_t>::max();

struct list_search {
  std::string_view value;
  list_end from = list_end::left;
  uint64_t match = 1;          // the first one that counts
  uint64_t most = no_bound;    // results
  uint64_t length = no_bound;  // of the part that is searched
};
std::vector<uint64_t> ranks_of(call& c, const list& elements, const list_search& s) {
  std::vector<uint64_t> ranks;
  const uint64_t last = elements.size() - 1;
  uint64_t seen = 0, matches = 0;
  const auto visit = [&](tree::entry e) {
    if (e.value == s.value && ++matches >= s.match) {
      c.borrow(2 * sizeof seen);
      ranks.push_back(s.from == list_end::left ? seen : last - seen);
    }
    return ++seen < s.length && ranks.size() < s.most;
  };
  if (s.from == list_end::left)
    elements.walk(0, visit);
  else
    elements.walk_back(last, visit);
  return ranks;
}

uint64_t magnitude_of(int64_t n) {
  return n < 0 ? -static_cast<uint64_t>(n) : static_cast<uint64_t>(n);
}
// Of an option that has no bound if it is 0.
uint64_t bound_of(int64_t n) { return n == 0 ? no_bound : magnitude_of(n); }

void lpos(call& c) {
  int64_t rank = 1, count = 1, length = 0;
  bool returns_array = false;
  for (size_t i = 3; i < c.size(); i += 2) {
    if (i + 1 == c.size()) return c.reply.error(syntax_error);
    if (c.is(i, "rank")) {
      if (!c.read(i + 1, rank)) return;
      if (rank == 0)
        return c.reply.error(
            "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... "
            "or use negative to start from the end of the list");
    } else if (c.is(i, "count")) {
      if (!c.read(i + 1, count, "ERR COUNT can't be negative", 0)) return;
      returns_array = true;
    } else if (c.is(i, "maxlen")) {
      if (!c.read(i + 1, length, "ERR MAXLEN can't be negative", 0)) return;
    } else {
      return c.reply.error(syntax_error);
    }
  }
  const auto elements = c.open<list>(c[1]);
  if (!elements) return;
  const auto ranks = ranks_of(c, *elements,
                              {c[2], rank < 0 ? list_end::right : list_end::left,
                               magnitude_of(rank), bound_of(count), bound_of(length)});
  if (!returns_array && ranks.empty()) return c.reply.nil();
  if (returns_array) c.reply.begin(group::array, ranks.size());
  for (const uint64_t r : ranks)
    if (!c.reply.full()) c.reply.count(r);
}

void lrem(call& c) {
  int64_t count = 0;
  if (!c.read(2, count)) return;
  auto elements = c.open<list>(c[1]);
  if (!elements) return;
  auto ranks = ranks_of(c, *elements,
                        {.value = c[3],
                         .from = count < 0 ? list_end::right : list_end::left,
                         .most = bound_of(count)});
  std::ranges::sort(ranks, std::greater());
  for (const uint64_t rank : ranks) elements->erase(rank);
  if (!ranks.empty()) c.keep(c[1], *elements);
  c.reply.count(ranks.size());
}

void linsert(call& c) {
  const bool after = c.is(2, "after");
  if (!after && !c.is(2, "before")) return c.reply.error(syntax_error);
  auto elements = c.open<list>(c[1]);
  if (!elements) return;
  if (elements->size() == 0) return c.reply.integer(0);
  const auto pivot = ranks_of(c, *elements, {.value = c[3], .most = 1});
  if (pivot.empty()) return c.reply.integer(-1);
  elements->insert(pivot[0] + (after ? 1 : 0), {{}, c[4]});
  c.keep(c[1], *elements);
  c.reply.count(elements->size());
}

constexpr uint32_t reads = in("list") | in("read"), writes = in("list") | in("write");
constexpr uint32_t fast = in("fast"), slow = in("slow"), blocking = slow | in("blocking");
constexpr auto read = key_use::read, write = key_use::write, both = key_use::read_and_write;
constexpr key_words all_but_last{1, -2}, counted{.counted = 1}, counted_later{.counted = 2};
constexpr traits moves{.returns_values = true};
constexpr traits blocking_move{.returns_values = true, .timeout = -1};

constexpr command table[] = {
    {{"lpush", -3, writes | fast, one_key, write}, lpush, bounded},
    {{"rpush", -3, writes | fast, one_key, write}, rpush, bounded},
    {{"lpushx", -3, writes | fast, one_key, write}, lpushx, bounded},
    {{"rpushx", -3, writes | fast, one_key, write}, rpushx, bounded},
    {{"lpop", -2, writes | fast, one_key, both}, lpop, pops_one},
    {{"rpop", -2, writes | fast, one_key, both}, rpop, pops_one},
    {{"lmpop", -4, writes | slow, counted, both}, lmpop, pops},
    {{"lmove", 5, writes | slow, two_keys, both, write}, lmove, moves},
    {{"rpoplpush", 3, writes | slow, two_keys, both, write}, rpoplpush, moves},
    {{"blpop", -3, writes | blocking, all_but_last, both}, blpop, blocking_pop_at(-1)},
    {{"brpop", -3, writes | blocking, all_but_last, both}, brpop, blocking_pop_at(-1)},
    {{"blmpop", -5, writes | blocking, counted_later, both}, blmpop, blocking_pop_at(1)},
    {{"blmove", 6, writes | blocking, two_keys, both, write}, blmove, blocking_move},
    {{"brpoplpush", 4, writes | blocking, two_keys, both, write}, brpoplpush, blocking_move},
    {{"llen", 2, reads | fast, one_key}, llen, bounded_number},
    {{"lrange", 4, reads | slow, one_key, read}, lrange},
    {{"lindex", 3, reads | slow, one_key, read}, lindex},
    {{"lpos", -3, reads | slow, one_key, read}, lpos},
    {{"lset", 4, writes | slow, one_key, write}, lset},
    {{"lrem", 4, writes | slow, one_key, write}, lrem, frees},
    {{"ltrim", 4, writes | slow, one_key, write}, ltrim, frees},
    {{"linsert", 5, writes | slow, one_key, write}, linsert},
};
const registration of_lists{table};

}  // namespace

}  // namespace troupe::kv
