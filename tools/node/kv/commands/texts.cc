// INCRBYFLOAT and LCS.
#include <algorithm>
#include <string>
#include <vector>

#include "tools/node/kv/engine/call.h"
#include "tools/node/kv/types/numbers.h"

namespace troupe::kv {
namespace {

template <class Number>
void add_to_string(call& c) {
  Number by{}, n{};
  const auto old = c.open_string(c[1]);
  if (!old) return;
  c.charge(float_cost(old->bytes) + float_cost(c[2]));
  if ((old->exists && !parse_number(old->bytes, n)) || !parse_number(c[2], by))
    return c.reply.error(not_a_float);
  n += by;
  if (!is_finite(n)) return c.reply.error("ERR increment would produce NaN or Infinity");
  const auto text = text_of(n);
  c.charge(float_cost(text));
  c.keep_string(c[1], text);
  c.reply.bulk(text);
}
void incrbyfloat(call& c) {
  if (c.ctx.version < version_1)
    add_to_string<long double>(c);
  else
    add_to_string<extended>(c);
}

// -- the longest common subsequence ---------------------------------------------------------------

// Two strings are compared in as many steps as the product of their lengths. More would hold up
// other commands.
constexpr uint64_t most_steps = uint64_t{1} << 26;

// Bytes that are side by side in both strings.
struct match {
  size_t in_a = 0, in_b = 0;
  size_t size = 0;
};

// The matches of a longest common subsequence, the last one first. Of several that are as long, it
// is the one that Redis finds: from the ends on, it leaves out bytes of `b` first.
std::vector<match> matches_of(std::string_view a, std::string_view b) {
  // The lengths for a beginning of `a`, and for the first byte of `b`, the first two, and so on.
  std::vector<uint32_t> lengths(b.size());
  // For each byte of `a` and each of `b`, whether the one of `a` is to be left out.
  std::vector<bool> leaves_a(a.size() * b.size());
  auto leaves = leaves_a.begin();
  for (const char byte : a) {
    uint32_t without_both = 0, without_b = 0;
    for (size_t j = 0; j < b.size(); ++j) {
      const uint32_t without_a = lengths[j];
      *leaves++ = without_a > without_b;
      without_b = lengths[j] = byte == b[j] ? without_both + 1 : std::max(without_a, without_b);
      without_both = without_a;
    }
  }
  std::vector<match> all;
  bool continues = false;
  for (size_t i = a.size(), j = b.size(); i > 0 && j > 0;) {
    const bool equal = a[i - 1] == b[j - 1];
    if (equal) {
      if (!continues) all.emplace_back();
      all.back() = {--i, --j, all.back().size + 1};
    } else {
      --(leaves_a[(i - 1) * b.size() + j - 1] ? i : j);
    }
    continues = equal;
  }
  return all;
}

struct lcs_options {
  bool length = false, matches = false, sizes = false;
  int64_t least = 0;
};

std::optional<lcs_options> read_options(call& c) {
  lcs_options o;
  for (size_t i = 3; i < c.size(); ++i) {
    if (c.read_flag(i, {{"len", &o.length}, {"idx", &o.matches}, {"withmatchlen", &o.sizes}}))
      continue;
    if (!c.is(i, "minmatchlen") || i + 1 == c.size()) {
      c.reply.error(syntax_error);
      return std::nullopt;
    }
    if (!c.read(++i, o.least)) return std::nullopt;
  }
  if (!o.length || !o.matches) return o;
  c.reply.error("ERR If you want both the length and indexes, please just use IDX.");
  return std::nullopt;
}

void show(call& c, const match& m, bool with_size) {
  c.reply.begin(group::array, with_size ? 3 : 2);
  for (const size_t first : {m.in_a, m.in_b}) {
    c.reply.begin(group::array, 2);
    c.reply.count(first);
    c.reply.count(first + m.size - 1);
  }
  if (with_size) c.reply.count(m.size);
}

void lcs(call& c) {
  constexpr std::string_view no_strings = "ERR The specified keys must contain string values";
  const auto first = c.open_string(c[1]);
  if (!first) return c.reply.error(no_strings);
  const std::string a(first->bytes);
  const auto b = c.open_string(c[2]);
  if (!b) return c.reply.error(no_strings);
  const auto options = read_options(c);
  if (!options) return;
  if (a.size() * b->bytes.size() > most_steps)
    return c.reply.error("ERR the product of the strings' lengths is larger than 67108864");
  c.charge(2 * a.size() * b->size + a.size() + b->size);
  c.borrow(a.size() + sizeof(uint32_t) * b->size);
  auto matches = matches_of(a, b->bytes);
  int64_t length = 0;
  for (const match& m : matches) length += static_cast<int64_t>(m.size);
  if (options->length) return c.reply.integer(length);
  if (!options->matches) {
    std::string common;
    for (; !matches.empty(); matches.pop_back())
      common.append(a, matches.back().in_a, matches.back().size);
    return c.reply.bulk(common);
  }
  std::erase_if(matches,
                [&](const match& m) { return static_cast<int64_t>(m.size) < options->least; });
  c.reply.begin(group::map, 2);
  c.reply.bulk("matches");
  c.reply.begin(group::array, matches.size());
  for (const match& m : matches) show(c, m, options->sizes);
  c.reply.bulk("len");
  c.reply.integer(length);
}

constexpr uint32_t reads = in("string") | in("read"), writes = in("string") | in("write");
constexpr uint32_t fast = in("fast"), slow = in("slow");

constexpr command table[] = {
    {{"incrbyfloat", 3, writes | fast, one_key, key_use::read_and_write}, incrbyfloat},
    {{"lcs", -3, reads | slow, two_keys, key_use::read}, lcs},
};
const registration of_texts{table};

}  // namespace

}  // namespace troupe::kv
