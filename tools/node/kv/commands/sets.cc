// The commands on sets.
#include <algorithm>
#include <functional>
#include <limits>
#include <string>
#include <vector>

#include "absl/container/flat_hash_set.h"
#include "tools/node/kv/commands/named_entries.h"
#include "tools/node/kv/commands/pop_words.h"
#include "tools/node/kv/engine/call.h"
#include "tools/node/kv/types/types.h"

namespace troupe::kv {
namespace {

void sadd(call& c) {
  if (!c.are_names(2)) return;
  auto members = c.open<set>(c[1]);
  if (!members) return;
  int64_t added = 0;
  for (size_t i = 2; i < c.size(); ++i) added += members->put(c[i]) ? 1 : 0;
  if (added > 0 || members->has_joined()) c.keep(c[1], *members);
  c.reply.integer(added);
}

void smove(call& c) {
  auto from = c.open<set>(c[1]);
  if (!from) return;
  // As in Redis, nobody looks at the other key then.
  if (from->size() == 0) return c.reply.integer(0);
  auto to = c.open<set>(c[2]);
  if (!to) return;
  const bool moves = from->contains(c[3]);
  if (moves && c[1] != c[2]) {
    from->erase(c[3]);
    c.keep(c[1], *from);
    if (to->put(c[3]) || to->has_joined() || c.ctx.version < version_1) c.keep(c[2], *to);
  }
  c.reply.integer(moves ? 1 : 0);
}

void scard(call& c) {
  if (const auto members = c.open<set>(c[1])) c.reply.count(members->size());
}

void sismember(call& c) {
  if (const auto members = c.open<set>(c[1])) c.reply.integer(members->contains(c[2]) ? 1 : 0);
}

void smismember(call& c) {
  const auto members = c.open<set>(c[1]);
  if (!members) return;
  c.reply.begin(group::array, c.size() - 2);
  for (size_t i = 2; i < c.size(); ++i) c.reply.integer(members->contains(c[i]) ? 1 : 0);
}

void smembers(call& c) {
  const auto members = c.open<set>(c[1]);
  if (!members) return;
  c.reply.begin(group::set, members->size());
  members->walk([&](dictionary::entry e) {
    c.reply.bulk(e.name);
    return !c.reply.full();
  });
}

void sscan(call& c) {
  int64_t cursor = 0;
  if (!read_cursor(c, cursor)) return;
  if (const auto members = c.open<set>(c[1]))
    scan(c, cursor, *members, 1, [&](dictionary::entry e) { c.reply.bulk(e.name); });
}

// -- random members -------------------------------------------------------------------------------

void srandmember(call& c) {
  int64_t count = 1;
  if (c.size() > 3) return c.reply.error(syntax_error);
  if (!read_count(c, count)) return;
  const auto members = c.open<set>(c[1]);
  if (!members) return;
  const auto ranks = draw(c, members->size(), count);
  if (!ranks) return;
  if (c.size() == 3) c.reply.begin(group::array, ranks->size());
  if (c.size() == 2 && ranks->empty()) return c.reply.nil();
  for (const uint64_t rank : *ranks) {
    if (c.reply.full()) return;
    c.reply.bulk(members->at(rank).name);
  }
}

void spop(call& c) {
  int64_t count = 1;
  if (c.size() > 3) return c.reply.error(syntax_error);
  if (c.size() == 3 && !c.read(2, count, not_positive, 0)) return;
  auto members = c.open<set>(c[1]);
  if (!members) return;
  // Each member takes at least a byte: so nobody draws very many in vain.
  if (!c.reply.may_return(std::min<uint64_t>(count, members->size()))) return;
  auto ranks = draw(c, members->size(), count);
  if (!ranks) return;
  if (c.size() == 3) c.reply.begin(group::set, ranks->size());
  if (c.size() == 2 && ranks->empty()) return c.reply.nil();
  for (const uint64_t rank : *ranks) {
    c.reply.bulk(members->at(rank).name);
    if (!c.reply.may_return(c.reply.mark())) return;
  }
  std::ranges::sort(*ranks, std::greater());
  for (const uint64_t rank : *ranks) members->erase_at(rank);
  if (!ranks->empty()) c.keep(c[1], *members);
}

// -- several sets ---------------------------------------------------------------------------------

using sets = std::vector<set>;
using visitor = absl::FunctionRef<bool(std::string_view member)>;
// Visits the members of a result until `visit` returns false.
using operation = void (*)(call& c, const sets& all, visitor visit);

// Returns whether the member is new.
bool remember(call& c, absl::flat_hash_set<std::string>& known, std::string_view member) {
  c.charge(200 + member.size() / 4);
  const bool is_new = known.emplace(member).second;
  if (is_new) c.borrow(member.size() + 112);
  return is_new;
}

std::optional<sets> open_all(call& c, words keys) {
  sets all;
  for (const auto key : keys) {
    auto next = c.open<set>(key);
    if (!next) return std::nullopt;
    c.borrow(next->root_bytes() + 128);
    all.push_back(*std::move(next));
  }
  return all;
}

void each_in_all(call&, const sets& all, visitor visit) {
  const set& smallest = *std::ranges::min_element(all, {}, &set::size);
  smallest.walk([&](dictionary::entry e) {
    const auto has_it = [&](const set& s) { return &s == &smallest || s.contains(e.name); };
    return !std::ranges::all_of(all, has_it) || visit(e.name);
  });
}

// Visits a member of several sets several times.
void each_in_each(call&, const sets& all, visitor visit) {
  bool goes_on = true;
  for (const set& s : all)
    if (goes_on) s.walk([&](dictionary::entry e) { return goes_on = visit(e.name); });
}

void each_in_any(call& c, const sets& all, visitor visit) {
  absl::flat_hash_set<std::string> known;
  each_in_each(c, all, [&](std::string_view member) {
    return !remember(c, known, member) || visit(member);
  });
}

// Each member is looked up in the sets that are larger than the first one, and the others are
// walked. So the time grows with the number of all members, however many sets there are.
void each_in_first_alone(call& c, const sets& all, visitor visit) {
  const set& first = all[0];
  std::vector<const set*> larger;
  absl::flat_hash_set<std::string> removed;
  const auto remove = [&](dictionary::entry e) {
    if (first.contains(e.name)) remember(c, removed, e.name);
    return true;
  };
  for (const set& s : std::span(all).subspan(1)) {
    if (s.size() > first.size())
      larger.push_back(&s);
    else
      s.walk(remove);
  }
  first.walk([&](dictionary::entry e) {
    const auto has_it = [&](const set* s) { return s->contains(e.name); };
    return removed.contains(std::string(e.name)) || std::ranges::any_of(larger, has_it) ||
           visit(e.name);
  });
}

template <operation Each>
void show(call& c) {
  const auto all = open_all(c, c.all().subspan(1));
  if (!all) return;
  uint64_t count = 0;
  Each(c, *all, [&](std::string_view member) {
    ++count;
    c.reply.bulk(member);
    return !c.reply.full();
  });
  c.reply.begin_at(0, group::set, count);
}

template <operation Each>
void store_result(call& c) {
  const auto all = open_all(c, c.all().subspan(2));
  if (!all) return;
  auto result = c.make<set>();
  Each(c, *all, [&](std::string_view member) {
    result.put(member);
    return true;
  });
  c.put(c[1], result);
  c.reply.count(result.size());
}

void sintercard(call& c) {
  int64_t keys = 0, limit = 0, count = 0;
  if (!c.read(1, keys, "ERR numkeys should be greater than 0", 1)) return;
  if (static_cast<uint64_t>(keys) > c.size() - 2)
    return c.reply.error("ERR Number of keys can't be greater than number of args");
  for (size_t i = 2 + keys; i < c.size(); i += 2) {
    if (!c.is(i, "limit") || i + 1 == c.size()) return c.reply.error(syntax_error);
    if (!c.read(i + 1, limit, "ERR LIMIT can't be negative", 0)) return;
  }
  const auto all = open_all(c, c.all().subspan(2, keys));
  if (!all) return;
  each_in_all(c, *all, [&](std::string_view) { return ++count != limit; });
  c.reply.integer(count);
}

constexpr uint32_t reads = in("set") | in("read"), writes = in("set") | in("write");
constexpr uint32_t fast = in("fast"), slow = in("slow");
constexpr key_words counted_keys{.counted = 1};

constexpr command table[] = {
    {{"sadd", -3, writes | fast, one_key, key_use::write}, sadd, bounded},
    {{"srem", -3, writes | fast, one_key, key_use::write}, remove_members<set>, bounded_removal},
    {{"smove", 4, writes | fast, two_keys, key_use::read_and_write, key_use::write}, smove, frees},
    {{"spop", -2, writes | fast, one_key, key_use::read_and_write}, spop, pops_one},
    {{"scard", 2, reads | fast, one_key}, scard, bounded_number},
    {{"sismember", 3, reads | fast, one_key}, sismember, bounded_number},
    {{"smismember", -3, reads | fast, one_key, key_use::read}, smismember},
    {{"smembers", 2, reads | slow, one_key, key_use::read}, smembers},
    {{"srandmember", -2, reads | slow, one_key, key_use::read}, srandmember},
    {{"sscan", -3, reads | slow, one_key, key_use::read}, sscan},
    {{"sinter", -2, reads | slow, all_keys, key_use::read}, show<each_in_all>},
    {{"sunion", -2, reads | slow, all_keys, key_use::read}, show<each_in_any>},
    {{"sdiff", -2, reads | slow, all_keys, key_use::read}, show<each_in_first_alone>},
    {{"sintercard", -3, reads | slow, counted_keys, key_use::read}, sintercard},
    {{"sinterstore", -3, writes | slow, all_keys, key_use::write, key_use::read},
     store_result<each_in_all>},
    {{"sunionstore", -3, writes | slow, all_keys, key_use::write, key_use::read},
     store_result<each_in_each>},
    {{"sdiffstore", -3, writes | slow, all_keys, key_use::write, key_use::read},
     store_result<each_in_first_alone>},
};
const registration of_sets{table};

}  // namespace

}  // namespace troupe::kv
