#include "tools/node/kv/commands/named_entries.h"

#include <algorithm>
#include <limits>

#include "absl/container/flat_hash_set.h"

namespace troupe::kv {

std::optional<scan_options> read_scan_options(call& c, size_t first, bool of_keys) {
  scan_options o;
  const bool has_novalues = c.name() == "hscan" && c.ctx.version >= version_3;
  for (size_t i = first; i < c.size(); ++i) {
    if (has_novalues && c.read_flag(i, {{"novalues", &o.names_only}})) continue;
    if (i + 1 == c.size()) {
      c.reply.error(syntax_error);
      return std::nullopt;
    }
    if (c.is(i, "count")) {
      if (!c.read(++i, o.count)) return std::nullopt;
      if (o.count < 1) {
        c.reply.error(syntax_error);
        return std::nullopt;
      }
    } else if (c.is(i, "match")) {
      o.pattern = c[++i];
    } else if (of_keys && c.is(i, "type")) {
      o.type = c[++i];
    } else {
      c.reply.error(syntax_error);
      return std::nullopt;
    }
  }
  if (o.pattern && o.pattern->size() > max_pattern_bytes) {
    c.reply.error(pattern_too_long);
    return std::nullopt;
  }
  o.count = std::min(o.count, max_page_entries);
  return o;
}

bool read_cursor(call& c, int64_t& cursor) { return c.read(2, cursor, "ERR invalid cursor", 0); }

void scan(call& c, int64_t cursor, const dictionary& of, uint64_t elements,
          absl::FunctionRef<void(dictionary::entry)> show,
          absl::FunctionRef<bool(std::string_view name)> hides) {
  // As in Redis, nobody looks at the options where there is nothing to scan.
  const auto options = of.size() == 0 ? scan_options() : read_scan_options(c, 3, /*of_keys=*/false);
  if (!options) return;
  uint64_t found = 0;
  const uint64_t next = of.scan(cursor, options->count, [&](dictionary::entry e) {
    if (hides(e.name) || (options->pattern && !c.matches(*options->pattern, e.name))) return true;
    if (options->names_only)
      c.reply.bulk(e.name);
    else
      show(e);
    found += options->names_only ? 1 : elements;
    return c.reply.mark() < page_bytes;
  });
  c.reply.begin_page(2, std::to_string(next), found);
}

bool read_count(call& c, int64_t& count) {
  if (c.size() > 2 && !c.read(2, count)) return false;
  if (count > std::numeric_limits<int64_t>::min()) return true;
  c.reply.error(
      "ERR value is out of range, value must between -9223372036854775807 and "
      "9223372036854775807");
  return false;
}

bool read_count(call& c, int64_t& count, std::string_view option) {
  constexpr int64_t most = std::numeric_limits<int64_t>::max();
  if (!read_count(c, count)) return false;
  if (c.size() > 4 || (c.size() == 4 && !c.is(3, option))) {
    c.reply.error(syntax_error);
    return false;
  }
  // Twice as many elements are a number, too.
  if (c.size() == 4 && (count > most / 2 || count < -most / 2)) {
    c.reply.error("ERR value is out of range");
    return false;
  }
  return true;
}

std::optional<std::vector<uint64_t>> draw(call& c, uint64_t size, int64_t count) {
  constexpr uint64_t shortest_element = std::string_view("$0\r\n\r\n").size(), draw_cost = 1000;
  std::vector<uint64_t> ranks;
  if (size == 0) return ranks;
  if (count < 0) {
    // The reply would be too long long before such a number.
    const auto wanted = std::min<uint64_t>(-static_cast<uint64_t>(count), c.reply.most() / 4);
    if (wanted * shortest_element > c.reply.most()) {
      c.ctx.random.skip(wanted);
      c.reply.too_long();
      return std::nullopt;
    }
    c.charge(wanted * draw_cost);
    c.borrow(wanted * sizeof(uint64_t));
    ranks.reserve(wanted);
    while (ranks.size() < wanted) ranks.push_back(c.random(size));
    return ranks;
  }
  const auto wanted = std::min<uint64_t>(size, count);
  c.charge(wanted * draw_cost);
  c.borrow(wanted * 4 * sizeof(uint64_t));
  // Each round adds one of the ranks up to `last`, or `last` if it has that one already.
  absl::flat_hash_set<uint64_t> known;
  for (uint64_t last = size - wanted; last < size; ++last) {
    const uint64_t some = c.random(last + 1);
    ranks.push_back(known.insert(some).second ? some : last);
    known.insert(ranks.back());
  }
  return ranks;
}

void show_random(call& c, uint64_t size, int64_t count,
                 absl::FunctionRef<void(uint64_t rank, bool with_value)> show) {
  if (c.size() == 2) return size == 0 ? c.reply.nil() : show(c.random(size), false);
  const auto ranks = draw(c, size, count);
  if (!ranks) return;
  const bool with_values = c.size() == 4;
  c.reply.begin(with_values ? group::pairs : group::array, ranks->size());
  for (const uint64_t rank : *ranks)
    if (!c.reply.full()) show(rank, with_values);
}

}  // namespace troupe::kv
