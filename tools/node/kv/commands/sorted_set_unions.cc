// The commands that join several sorted sets, or plain sets, whose members count as 1.
#include <algorithm>
#include <cmath>
#include <list>
#include <unordered_map>
#include <utility>
#include <vector>

#include "tools/node/kv/engine/call.h"
#include "tools/node/kv/types/sorted_set.h"
#include "tools/node/kv/types/types.h"

namespace troupe::kv {
namespace {

enum class aggregate : uint8_t { sum, min, max };

struct input {
  dictionary members;
  double weight = 1;

  double score_in(std::string_view value) const { return weight * sorted_set::score_in(value); }
};

struct inputs {
  std::list<input> all;
  aggregate how = aggregate::sum;
  bool with_scores = false;
  int64_t limit = 0;  // of ZINTERCARD; 0: there is none
};

// What infinities of both signs give, and 0 times one of them.
double number_or_0(double n) { return std::isnan(n) ? 0 : n; }

double join(aggregate how, double a, double b) {
  switch (how) {
    case aggregate::sum:
      return number_or_0(a + b);
    case aggregate::min:
      return b < a ? b : a;
    case aggregate::max:
      return b > a ? b : a;
  }
  return a;
}

// -- words: all of these return false if the reply is an error ------------------------------------

bool open(call& c, std::string_view key, inputs& in) {
  const auto found = c.find(key);
  if (found && found->type == value_type::set) {
    in.all.push_back({*c.open<set>(key)});
  } else if (const auto scored = c.open<sorted_set>(key)) {
    in.all.push_back({scored->members()});
  } else {
    return false;
  }
  c.borrow(in.all.back().members.root_bytes() + 128);
  return true;
}

bool read_weights(call& c, size_t first, inputs& in) {
  for (input& i : in.all)
    if (!c.read(first++, i.weight, "ERR weight value is not a float")) return false;
  return true;
}

bool read_aggregate(call& c, size_t at, aggregate& how) {
  return c.read_one_of(at, how,
                       {{"sum", aggregate::sum}, {"min", aggregate::min}, {"max", aggregate::max}});
}

// What may follow the keys.
struct options {
  bool aggregates = false, scores = false, limit = false;
};

bool read_options(call& c, size_t i, options allowed, inputs& in) {
  while (i < c.size()) {
    const size_t after = c.size() - i - 1;
    if (allowed.aggregates && after >= in.all.size() && c.is(i, "weights")) {
      if (!read_weights(c, i + 1, in)) return false;
      i += 1 + in.all.size();
    } else if (allowed.aggregates && after >= 1 && c.is(i, "aggregate")) {
      if (!read_aggregate(c, i + 1, in.how)) return false;
      i += 2;
    } else if (allowed.scores && c.is(i, "withscores")) {
      in.with_scores = true;
      i += 1;
    } else if (allowed.limit && after >= 1 && c.is(i, "limit")) {
      if (!c.read(i + 1, in.limit, "ERR LIMIT can't be negative", 0)) return false;
      i += 2;
    } else {
      c.reply.error(syntax_error);
      return false;
    }
  }
  return true;
}

// The words from `at` on are the number of keys, the keys, and options.
bool read(call& c, size_t at, options allowed, inputs& in) {
  int64_t keys = 0;
  if (!c.read(at, keys)) return false;
  if (keys < 1) {
    c.reply.error("ERR at least 1 input key is needed for '" + std::string(c.name()) + "' command");
    return false;
  }
  const size_t first = at + 1;
  if (static_cast<uint64_t>(keys) > c.size() - first) {
    c.reply.error(syntax_error);
    return false;
  }
  for (const auto key : c.all().subspan(first, keys))
    if (!open(c, key, in)) return false;
  return read_options(c, first + keys, allowed, in);
}

// -- joining: all of these use up the inputs ------------------------------------------------------

using scores = std::unordered_map<std::string, double>;
using operation = scores (*)(call& c, inputs& in);

// For a member of the result, which is then in a map and in a vector.
void borrow_for(call& c, std::string_view member) { c.borrow(2 * member.size() + 128); }

// Sums depend on their order, so it is that of Redis.
void sort_by_size(inputs& in) {
  in.all.sort([](const input& a, const input& b) { return a.members.size() < b.members.size(); });
}

input take_first(inputs& in) {
  input first = std::move(in.all.front());
  in.all.pop_front();
  return first;
}

scores unite(call& c, inputs& in) {
  sort_by_size(in);
  scores joined;
  for (const input& i : in.all)
    i.members.walk([&](dictionary::entry e) {
      const double score = number_or_0(i.score_in(e.value));
      const auto [known, is_new] = joined.try_emplace(std::string(e.name), score);
      c.charge(300 + e.name.size() / 4);
      if (is_new)
        borrow_for(c, e.name);
      else
        known->second = join(in.how, known->second, score);
      return true;
    });
  return joined;
}

// Visits what is in all of them until `visit` returns false. This looks at each member of the
// smallest one.
void each_in_all(inputs& in, absl::FunctionRef<bool(std::string_view member, double score)> visit) {
  sort_by_size(in);
  const input smallest = take_first(in);
  smallest.members.walk([&](dictionary::entry e) {
    double score = number_or_0(smallest.score_in(e.value));
    for (const input& other : in.all) {
      const auto value = other.members.find(e.name);
      if (!value) return true;
      score = join(in.how, score, other.score_in(*value));
    }
    return visit(e.name, score);
  });
}

scores intersect(call& c, inputs& in) {
  scores joined;
  each_in_all(in, [&](std::string_view member, double score) {
    borrow_for(c, member);
    joined.emplace(member, score);
    return true;
  });
  return joined;
}

// This looks at each member of the first one, and for each of the others at those of the smaller
// one of the two.
scores subtract(call& c, inputs& in) {
  scores left;
  take_first(in).members.walk([&](dictionary::entry e) {
    borrow_for(c, e.name);
    left.emplace(e.name, sorted_set::score_in(e.value));
    return true;
  });
  for (const input& other : in.all)
    if (other.members.size() < left.size())
      other.members.walk([&](dictionary::entry e) {
        c.charge(300);
        left.erase(std::string(e.name));
        return true;
      });
    else
      std::erase_if(left, [&](const auto& e) { return other.members.contains(e.first); });
  return left;
}

// In the order of a sorted set.
std::vector<std::pair<double, std::string>> in_order(call& c, const scores& joined) {
  std::vector<std::pair<double, std::string>> sorted;
  sorted.reserve(joined.size());
  uint64_t bytes = 0;
  for (const auto& [member, score] : joined)
    bytes += sorted.emplace_back(score, member).second.size();
  c.charge_sort(sorted.size(), bytes);
  std::ranges::sort(sorted);
  return sorted;
}

template <operation Join>
void show(call& c) {
  inputs in;
  if (!read(c, 1, {.aggregates = Join != subtract, .scores = true}, in)) return;
  const auto found = in_order(c, Join(c, in));
  c.reply.begin(in.with_scores ? group::pairs : group::array, found.size());
  for (const auto& [score, member] : found) {
    if (c.reply.full()) return;
    c.reply.bulk(member);
    if (in.with_scores) c.reply.number(score);
  }
}

template <operation Join>
void store(call& c) {
  inputs in;
  if (!read(c, 2, {.aggregates = Join != subtract}, in)) return;
  auto joined = c.make<sorted_set>();
  for (const auto& [score, member] : in_order(c, Join(c, in))) joined.put(member, score);
  c.put(c[1], joined);
  c.reply.count(joined.size());
}

void zintercard(call& c) {
  inputs in;
  if (!read(c, 1, {.limit = true}, in)) return;
  int64_t count = 0;
  each_in_all(in, [&](std::string_view, double) { return ++count != in.limit; });
  c.reply.integer(count);
}

constexpr uint32_t reads = in("sortedset") | in("read") | in("slow");
constexpr uint32_t writes = in("sortedset") | in("write") | in("slow");
constexpr key_words inputs_only{.counted = 1}, with_target{.first = 1, .last = 1, .counted = 2};

constexpr command table[] = {
    {{"zunion", -3, reads, inputs_only, key_use::read}, show<unite>},
    {{"zinter", -3, reads, inputs_only, key_use::read}, show<intersect>},
    {{"zdiff", -3, reads, inputs_only, key_use::read}, show<subtract>},
    {{"zintercard", -3, reads, inputs_only, key_use::read}, zintercard},
    {{"zunionstore", -4, writes, with_target, key_use::write, key_use::read}, store<unite>},
    {{"zinterstore", -4, writes, with_target, key_use::write, key_use::read}, store<intersect>},
    {{"zdiffstore", -4, writes, with_target, key_use::write, key_use::read}, store<subtract>},
};
const registration of_sorted_set_unions{table};

}  // namespace

}  // namespace troupe::kv
