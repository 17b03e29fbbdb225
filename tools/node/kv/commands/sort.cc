// SORT, of lists, sets and sorted sets.
#include <algorithm>
#include <cerrno>
#include <cmath>
#include <cstdlib>
#include <vector>

#include "tools/node/kv/engine/call.h"
#include "tools/node/kv/types/hash.h"
#include "tools/node/kv/types/sorted_set.h"
#include "tools/node/kv/types/types.h"

namespace troupe::kv {
namespace {

// The memory of an element while it is sorted, beside its bytes.
constexpr uint64_t element_overhead = 192;

struct options {
  bool descends = false;
  bool by_text = false;
  bool in_order = true;  // false: as the collection has them
  std::optional<std::string_view> by;
  std::vector<std::string_view> get;
  std::optional<std::string_view> store;
  int64_t first = 0, count = -1;
};

bool read_option(call& c, size_t& i, options& o) {
  const size_t left = c.size() - i - 1;
  if (c.is(i, "asc") || c.is(i, "desc")) {
    o.descends = c.is(i, "desc");
  } else if (c.is(i, "alpha")) {
    o.by_text = true;
  } else if (c.is(i, "limit") && left >= 2) {
    if (!c.read(i + 1, o.first) || !c.read(i + 2, o.count)) return false;
    i += 2;
  } else if (c.is(i, "store") && left >= 1 && c.is(0, "sort")) {
    o.store = c[++i];
  } else if (c.is(i, "by") && left >= 1) {
    o.by = c[++i];
    if (o.by->find('*') == std::string_view::npos) o.in_order = false;
  } else if (c.is(i, "get") && left >= 1) {
    o.get.push_back(c[++i]);
  } else {
    c.reply.error(syntax_error);
    return false;
  }
  return true;
}

// What a pattern of BY or GET means for an element: `#` is itself, `a*b` the string at that key,
// and `a*b->f` the field of the hash there.
std::optional<std::string> look_up(call& c, std::string_view pattern, std::string_view element) {
  c.charge(50 + (2 * pattern.size() + element.size()) / 4);
  if (pattern == "#") return std::string(element);
  const size_t star = pattern.find('*');
  if (star == std::string_view::npos) return std::nullopt;
  const size_t arrow = pattern.find("->", star + 1);
  const bool has_field = arrow != std::string_view::npos && arrow + 2 < pattern.size();
  std::string key(pattern.substr(0, star));
  key.append(element).append(pattern.substr(star + 1, has_field ? arrow - star - 1 : arrow));
  const auto found = c.find(key);
  if (!found || found->type != (has_field ? value_type::hash : value_type::string))
    return std::nullopt;
  if (!has_field) return std::string(c.data().read(*found));
  auto roots = roots_of(c.data().read(*found));
  hash fields(c.data().collections(), roots);
  fields.set_time(c.data().time());
  const auto value = fields.find(pattern.substr(arrow + 2));
  return value ? std::optional<std::string>(*value) : std::nullopt;
}

// Nothing: the key has another type, and the reply says so.
std::optional<std::vector<std::string>> elements_at(call& c, std::string_view key) {
  std::vector<std::string> all;
  const auto add = [&](std::string_view text) {
    c.borrow(text.size() + element_overhead);
    all.emplace_back(text);
    return true;
  };
  const auto found = c.find(key);
  if (!found) return all;
  if (found->type == value_type::set) {
    c.open<set>(key)->walk([&](dictionary::entry e) { return add(e.name); });
  } else if (found->type == value_type::sorted_set) {
    const auto s = *c.open<sorted_set>(key);
    s.walk({0, s.size()}, sorted_set::direction::up,
           [&](sorted_set::entry e) { return add(e.member); });
  } else if (const auto entries = c.open<list>(key)) {
    entries->walk(0, [&](tree::entry e) { return add(e.value); });
  } else {
    return std::nullopt;
  }
  return all;
}

struct element {
  std::string text;
  double weight = 0;
  std::optional<std::string> by;  // for ALPHA
};

// As strtod reads it: an empty text is 0. False if it is no number.
bool weigh(const std::string& text, machine_version version, double& weight) {
  char* end = nullptr;
  errno = 0;
  weight = std::strtod(text.c_str(), &end);
  // Processors disagree on whether the least normal number is out of range.
  const bool in_range = errno != ERANGE || (version >= version_1 && std::isnormal(weight));
  return *end == '\0' && in_range && !std::isnan(weight);
}

bool comes_first(const element& a, const element& b, bool by_text) {
  if (by_text) return a.by < b.by;
  return a.weight != b.weight ? a.weight < b.weight : a.text < b.text;
}

// Returns false, and the reply is an error, if an element has no weight.
bool sort(call& c, const options& o, std::vector<std::string>& texts) {
  std::vector<element> all;
  all.reserve(texts.size());
  uint64_t bytes = 0;
  for (auto& text : texts) {
    element e{std::move(text), 0, std::nullopt};
    const auto by = o.by ? look_up(c, *o.by, e.text) : e.text;
    const size_t by_size = by ? by->size() : 0;
    bytes += e.text.size() + by_size;
    if (o.by_text)
      c.borrow(by_size);
    else
      c.charge(100 + by_size);
    if (o.by_text)
      e.by = by;
    else if (by && !weigh(*by, c.ctx.version, e.weight)) {
      c.reply.error("ERR One or more scores can't be converted into double");
      return false;
    }
    all.push_back(std::move(e));
  }
  c.charge_sort(all.size(), bytes);
  std::ranges::stable_sort(all, [&](const element& a, const element& b) {
    return o.descends ? comes_first(b, a, o.by_text) : comes_first(a, b, o.by_text);
  });
  std::ranges::transform(all, texts.begin(), [](element& e) { return std::move(e.text); });
  return true;
}

// Those that LIMIT asks for.
std::span<const std::string> part_of(const std::vector<std::string>& all, const options& o) {
  const auto size = static_cast<int64_t>(all.size());
  const int64_t first = std::clamp<int64_t>(o.first, 0, size);
  const int64_t count = o.count < 0 ? size - first : std::min(o.count, size - first);
  return std::span(all).subspan(first, count);
}

void store(call& c, const options& o, std::span<const std::string> chosen) {
  auto result = c.make<list>();
  const auto add = [&](std::string_view value) { result.insert(result.size(), {{}, value}); };
  for (const auto& text : chosen) {
    if (o.get.empty()) add(text);
    for (const auto pattern : o.get) add(look_up(c, pattern, text).value_or(""));
  }
  c.put(*o.store, result);
  c.reply.count(result.size());
}

void show(call& c, const options& o, std::span<const std::string> chosen) {
  c.reply.begin(group::array, chosen.size() * std::max<size_t>(1, o.get.size()));
  for (const auto& text : chosen) {
    if (o.get.empty()) c.reply.bulk(text);
    for (const auto pattern : o.get) {
      const auto value = look_up(c, pattern, text);
      if (value)
        c.reply.bulk(*value);
      else
        c.reply.nil();
    }
    if (c.reply.full()) return;
  }
  if (c.is(0, "sort")) c.reply.may_return(c.reply.mark());
}

void sort(call& c) {
  options o;
  for (size_t i = 2; i < c.size(); ++i)
    if (!read_option(c, i, o)) return;
  auto all = elements_at(c, c[1]);
  if (!all) return;
  // A set has no order of its own that all could rely on, so what is stored is sorted.
  const auto from = c.find(c[1]);
  if (!o.in_order && o.store && from && from->type == value_type::set) {
    o.in_order = o.by_text = true;
    o.by.reset();
  }
  if (o.in_order) {
    if (!sort(c, o, *all)) return;
  } else if (o.descends && from && from->type != value_type::set) {
    std::ranges::reverse(*all);
  }
  const auto chosen = part_of(*all, o);
  if (o.store)
    store(c, o, chosen);
  else
    show(c, o, chosen);
}

constexpr uint32_t of_three = in("set") | in("sortedset") | in("list") | in("slow");
constexpr key_words key_and_store{.first = 1, .last = 1, .behind = "store"};

constexpr command table[] = {
    {{"sort", -2, of_three | in("dangerous") | in("write"), key_and_store, key_use::read,
      key_use::write},
     sort,
     {.returns_values = true, .read_only = "sort_ro"}},
    {{"sort_ro", -2, of_three | in("dangerous") | in("read"), one_key, key_use::read}, sort},
};
const registration of_sort{table};

}  // namespace

}  // namespace troupe::kv
