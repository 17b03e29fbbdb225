// The commands on strings.
#include <algorithm>
#include <charconv>
#include <limits>

#include "tools/node/kv/commands/expiry_option.h"
#include "tools/node/kv/engine/call.h"
#include "tools/node/resp/text.h"

namespace troupe::kv {
namespace {

using stored = std::optional<database::value>;

// False: the key has another type, and the reply says so.
bool find_string(call& c, stored& value) {
  value = c.find(c[1]);
  return !value || value->type == value_type::string || (c.reply.error(wrong_type), false);
}

// The same for a write that returns the value, which may be too long for that.
bool find_returned(call& c, stored& value) {
  return find_string(c, value) && (!value || c.reply.may_return_old(value->size));
}

void show(call& c, const stored& value) {
  if (value)
    c.reply.bulk(c.data().read(*value));
  else
    c.reply.nil();
}

bool holds(call& c, const stored& value, std::string_view expected) {
  return value && value->size == expected.size() && c.data().read(*value) == expected;
}

// -- whole values ---------------------------------------------------------------------------------

struct set_options {
  bool nx = false, xx = false, get = false;
  std::optional<std::string_view> expected;
  expiry_option expiry{"keepttl"};
};

bool read_options(call& c, set_options& o) {
  for (size_t i = 3; i < c.size(); ++i) {
    if (o.expiry.take(c, i)) continue;
    if (c.read_flag(i, {{"nx", &o.nx}, {"xx", &o.xx}, {"get", &o.get}})) continue;
    if (!c.is(i, "ifeq") || i + 1 == c.size() || o.expected) return false;
    o.expected = c[++i];
  }
  return o.nx + o.xx + o.expected.has_value() <= 1;
}

void set(call& c) {
  if (c.size() == 3) {
    c.data().put(c[1], c[2]);
    return c.reply.ok();
  }
  set_options o;
  if (!read_options(c, o)) return c.reply.error(syntax_error);
  auto expires = o.expiry.read(c);
  if (!expires) return;
  stored old;
  if (!o.get && !o.expected)
    old = c.find(c[1]);
  else if (!(o.get ? find_returned(c, old) : find_string(c, old)))
    return;
  if (old && o.expiry.stands_alone()) expires = old->expires;
  const bool refused =
      (old && o.nx) || (!old && o.xx) || (o.expected && !holds(c, old, *o.expected));
  if (o.get)
    show(c, old);
  else if (refused)
    c.reply.nil();
  else
    c.reply.ok();
  if (!refused) c.data().put(c[1], c[2], *expires);
}

template <int64_t Unit>
void setex(call& c) {
  const auto expires = read_time(c, 2, Unit, false, 1);
  if (expires) {
    c.data().put(c[1], c[3], *expires);
    c.reply.ok();
  }
}

void put_if(call& c, bool allowed) {
  if (allowed) c.data().put(c[1], c[c.size() - 1]);
  c.reply.integer(allowed ? 1 : 0);
}

void setnx(call& c) { put_if(c, !c.find(c[1])); }

// `NIL` stands for absence, so it is the one value that CAS cannot expect.
void cas(call& c) {
  if (c[2] == "NIL") return setnx(c);
  if (stored old; find_string(c, old)) put_if(c, holds(c, old, c[2]));
}

void put_pairs(call& c) {
  for (size_t i = 1; i < c.size(); i += 2) c.data().put(c[i], c[i + 1]);
}

void mset(call& c) {
  if (c.size() % 2 == 0) return c.wrong_number();
  put_pairs(c);
  c.reply.ok();
}

void msetnx(call& c) {
  if (c.size() % 2 == 0) return c.wrong_number();
  for (size_t i = 1; i < c.size(); i += 2)
    if (c.find(c[i])) return c.reply.integer(0);
  put_pairs(c);
  c.reply.integer(1);
}

void get(call& c) {
  if (stored value; find_string(c, value)) {
    if (value && value->size > c.reply.most())
      c.reply.too_long();
    else
      show(c, value);
  }
}

void mget(call& c) {
  c.reply.begin(group::array, c.size() - 1);
  for (const auto key : c.all().subspan(1)) {
    auto value = c.find(key);
    if (value && value->type != value_type::string) value.reset();
    if (value && c.reply.mark() + value->size > c.reply.most()) return c.reply.too_long();
    show(c, value);
  }
}

void getset(call& c) {
  if (stored old; find_returned(c, old)) {
    show(c, old);
    c.data().put(c[1], c[2]);
  }
}

void getdel(call& c) {
  stored old;
  if (!find_returned(c, old)) return;
  show(c, old);
  if (old) c.data().erase(c[1]);
}

// Where there is no such key, Redis does not look at the time.
void getex(call& c) {
  expiry_option expiry("persist");
  for (size_t i = 2; i < c.size(); ++i)
    if (!expiry.take(c, i)) return c.reply.error(syntax_error);
  stored old;
  if (!find_returned(c, old)) return;
  if (!old) return c.reply.nil();
  const auto time = expiry.read(c);
  if (!time) return;
  show(c, old);
  // Version 0 removes a key in its last millisecond even without an option.
  const log_time until = expiry.given() || c.ctx.version >= version_1 ? *time : old->expires;
  if (until && until <= c.data().time())
    c.data().erase(c[1]);
  else if (*time || (expiry.stands_alone() && old->expires))
    c.data().set_expiry(c[1], *time);
}

void delifeq(call& c) {
  if (stored old; find_string(c, old))
    c.reply.integer(holds(c, old, c[2]) && c.data().erase(c[1]) ? 1 : 0);
}

// -- numbers --------------------------------------------------------------------------------------

template <int Sign>
void increment(call& c) {
  constexpr size_t longest_number = 20;
  int64_t by = 1, n = 0;
  if (c.size() > 2 && !c.read(2, by)) return;
  if (__builtin_mul_overflow(by, Sign, &by)) return c.reply.error("ERR decrement would overflow");
  stored old;
  if (!find_string(c, old)) return;
  if (old && (old->size > longest_number || !parse_integer(c.data().read(*old), n)))
    return c.reply.error(not_an_integer);
  if (__builtin_add_overflow(n, by, &n))
    return c.reply.error("ERR increment or decrement would overflow");
  char text[longest_number];
  const char* end = std::to_chars(text, text + sizeof text, n).ptr;
  c.data().put(c[1], {text, static_cast<size_t>(end - text)}, old ? old->expires : log_time());
  c.reply.integer(n);
}

// -- parts of values ------------------------------------------------------------------------------

void strlen(call& c) {
  if (stored value; find_string(c, value)) c.reply.count(value ? value->size : 0);
}

void append(call& c) {
  stored old;
  if (!find_string(c, old)) return;
  const size_t size = (old ? old->size : 0) + c[2].size();
  if (size > max_value_bytes) return c.reply.error(value_too_long);
  if (old)
    c.data().append(c[1], c[2]);
  else
    c.data().put(c[1], c[2]);
  c.reply.count(size);
}

void setrange(call& c) {
  int64_t first = 0;
  if (!c.read(2, first)) return;
  if (first < 0) return c.reply.error("ERR offset is out of range");
  stored old;
  if (!find_string(c, old)) return;
  const size_t size = old ? old->size : 0, end = first + c[3].size();
  if (c[3].empty()) return c.reply.count(size);
  if (end > max_value_bytes) return c.reply.error(value_too_long);
  // Version 0 writes the whole value, which decides where a pipeline stops.
  if (old && end > size && c.ctx.version < version_1) c.data().count_as_added(size);
  c.write_part(c[1], old.has_value(), size, first, c[3]);
  c.reply.count(std::max(size, end));
}

// Both ends count, and from the end of the value when they are negative.
void getrange(call& c) {
  int64_t first = 0, last = 0;
  stored value;
  if (!c.read(2, first) || !c.read(3, last) || !find_string(c, value)) return;
  const auto size = static_cast<int64_t>(value ? value->size : 0);
  const bool nothing = first < 0 && last < 0 && first > last;
  if (first < 0) first = std::max<int64_t>(0, first + size);
  if (last < 0) last = std::max<int64_t>(0, last + size);
  last = std::min(last, size - 1);
  if (nothing || first > last || !value) return c.reply.bulk({});
  if (static_cast<size_t>(last - first) >= c.reply.most()) return c.reply.too_long();
  c.reply.bulk(c.data().read(*value, first, last - first + 1));
}

template <size_t FirstOption>
void refine(words args, traits& is) {
  for (const auto option : args.subspan(FirstOption)) {
    is.returns_values |= same_word(option, "get");
    is.uses_dates |= same_word(option, "exat") || same_word(option, "pxat");
  }
}

constexpr uint32_t reads = in("string") | in("read"), writes = in("string") | in("write");
constexpr uint32_t fast = in("fast"), slow = in("slow");
constexpr auto read = key_use::read, write = key_use::write, both = key_use::read_and_write;
constexpr key_words key_value_pairs{1, -1, 2};
constexpr traits returns_old{.bounded_up_to = few_words, .returns_values = true};
constexpr traits takes_old{.bounded_up_to = few_words, .returns_values = true, .frees = true};

constexpr command table[] = {
    {{"set", -3, writes | slow, one_key, write},
     set,
     {.bounded_up_to = few_words, .refine = refine<3>}},
    {{"setnx", 3, writes | fast, one_key, write}, setnx, bounded},
    {{"setex", 4, writes | slow, one_key, write}, setex<1000>, bounded},
    {{"psetex", 4, writes | slow, one_key, write}, setex<1>, bounded},
    {{"cas", 4, writes | fast, one_key, both}, cas, bounded},
    {{"mset", -3, writes | slow, key_value_pairs, write}, mset, bounded},
    {{"msetnx", -3, writes | slow, key_value_pairs, write}, msetnx, bounded},
    {{"get", 2, reads | fast, one_key, read}, get, bounded},
    {{"mget", -2, reads | fast, all_keys, read}, mget, bounded},
    {{"getset", 3, writes | fast, one_key, both}, getset, returns_old},
    {{"getdel", 2, writes | fast, one_key, both}, getdel, takes_old},
    {{"getex", -2, writes | fast, one_key, both},
     getex,
     {.bounded_up_to = few_words, .returns_values = true, .frees = true, .refine = refine<2>}},
    {{"delifeq", 3, writes | fast, one_key, both}, delifeq, bounded_removal},
    {{"incr", 2, writes | fast, one_key, both}, increment<1>, bounded},
    {{"decr", 2, writes | fast, one_key, both}, increment<-1>, bounded},
    {{"incrby", 3, writes | fast, one_key, both}, increment<1>, bounded},
    {{"decrby", 3, writes | fast, one_key, both}, increment<-1>, bounded},
    {{"strlen", 2, reads | fast, one_key}, strlen, bounded_number},
    {{"append", 3, writes | fast, one_key, write}, append, bounded},
    {{"setrange", 4, writes | slow, one_key, write}, setrange, bounded},
    {{"getrange", 4, reads | slow, one_key, read}, getrange, bounded},
    {{"substr", 4, reads | slow, one_key, read}, getrange, bounded},
};
const registration of_strings{table};

}  // namespace
}  // namespace troupe::kv
