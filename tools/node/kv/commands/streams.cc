// The commands on the entries of a stream. XREAD is in stream_reads.cc, XINFO in stream_info.cc,
// and those on groups are in stream_groups.cc and stream_claims.cc.
#include <algorithm>

#include "tools/node/kv/commands/stream_words.h"

namespace troupe::kv {
namespace {

// -- adding and trimming --------------------------------------------------------------------------

struct trimming {
  std::optional<int64_t> max_length;
  std::optional<stream_id> min_id;
  bool roughly = false;
  std::optional<int64_t> limit;  // 0: none

  bool is_given() const { return max_length || min_id; }

  // Returns how many entries it has removed.
  uint64_t apply(stream& s) const {
    constexpr int64_t default_limit = 10'000;
    uint64_t count = min_id ? s.count_below(*min_id) : 0;
    if (max_length) count = s.length() - std::min<uint64_t>(s.length(), *max_length);
    if (roughly && limit != 0) count = std::min<uint64_t>(count, limit.value_or(default_limit));
    s.trim(count);
    return count;
  }
};

bool read_not_negative(call& c, size_t i, std::string_view option, std::optional<int64_t>& n) {
  if (!c.read(i, n.emplace())) return false;
  if (*n >= 0) return true;
  c.reply.error("ERR The " + std::string(option) + " argument must be >= 0.");
  return false;
}

bool is_trimming_option(call& c, size_t i) {
  return i + 1 < c.size() && (c.is(i, "maxlen") || c.is(i, "minid") || c.is(i, "limit"));
}

// Steps to the last word of the option.
bool read_trimming_option(call& c, size_t& i, trimming& t) {
  if (c.is(i, "limit")) return read_not_negative(c, ++i, "LIMIT", t.limit);
  if (t.is_given()) {
    c.reply.error("ERR syntax error, MAXLEN and MINID options at the same time are not compatible");
    return false;
  }
  const bool by_length = c.is(i++, "maxlen");
  if (i + 1 < c.size() && (c[i] == "~" || c[i] == "=")) t.roughly = c[i++] == "~";
  return by_length ? read_not_negative(c, i, "MAXLEN", t.max_length)
                   : read_id(c, i, t.min_id.emplace());
}

bool is_consistent(call& c, const trimming& t, bool is_needed) {
  const auto refuse = [&](const std::string& why) {
    c.reply.error("ERR syntax error, " + why);
    return false;
  };
  if (t.limit.value_or(0) != 0 && !t.is_given())
    return refuse("LIMIT cannot be used without specifying a trimming strategy");
  if (is_needed && !t.is_given()) return refuse("XTRIM must be called with a trimming strategy");
  return !t.limit || t.roughly || refuse("LIMIT cannot be used without the special ~ option");
}

// The id that XADD is asked for: `5-1`, `5-*` or `*`.
struct wanted_id {
  stream_id id;
  bool any_ms = false, any_sequence = false;

  // It is not greater than `last` if there is no such id.
  stream_id after(stream_id last, uint64_t date) const {
    if (any_ms) return std::max(stream_id{date, 0}, last.next().value_or(last));
    return any_sequence && id.ms == last.ms ? stream_id{id.ms, last.sequence + 1} : id;
  }
};

std::optional<wanted_id> wanted_id_in(std::string_view word) {
  if (word == "*") return wanted_id{{}, true, true};
  const bool any_sequence = word.ends_with("-*") && word.find('-') == word.size() - 2;
  const auto id = id_in(word.substr(0, word.size() - (any_sequence ? 2 : 0)));
  return id ? std::optional(wanted_id{*id, false, any_sequence}) : std::nullopt;
}

void xadd(call& c) {
  trimming t;
  bool may_create = true;
  size_t at = 2;
  for (; at < c.size(); ++at) {
    if (c.is(at, "nomkstream"))
      may_create = false;
    else if (!is_trimming_option(c, at))
      break;
    else if (!read_trimming_option(c, at, t))
      return;
  }
  const auto wanted = wanted_id_in(at < c.size() ? c[at] : "*");
  if (!wanted) return c.reply.error(not_an_id);
  if (!is_consistent(c, t, /*is_needed=*/false)) return;
  if (at + 3 > c.size() || (c.size() - at) % 2 == 0) return c.wrong_number();
  if (!wanted->any_sequence && wanted->id == stream_id())
    return c.reply.error("ERR The ID specified in XADD must be greater than 0-0");
  auto s = c.open<stream>(c[1]);
  if (!s) return;
  if (!s->exists() && !may_create) return c.reply.nil();
  const stream_id last = s->past().last, id = wanted->after(last, c.date_of(c.data().time()));
  if (last == stream_id::greatest())
    return c.reply.error(
        "ERR The stream has exhausted the last possible ID, unable to add more items");
  if (id <= last)
    return c.reply.error(
        "ERR The ID specified in XADD is equal or smaller than the target stream top item");
  s->add(id, c.all().subspan(at + 1));
  t.apply(*s);
  c.keep(c[1], *s);
  c.reply.bulk(id.text());
}

void xtrim(call& c) {
  trimming t;
  for (size_t i = 2; i < c.size(); ++i) {
    if (!is_trimming_option(c, i)) return c.reply.error(syntax_error);
    if (!read_trimming_option(c, i, t)) return;
  }
  if (!is_consistent(c, t, /*is_needed=*/true)) return;
  auto s = c.open<stream>(c[1]);
  if (!s) return;
  const uint64_t removed = t.apply(*s);
  if (removed > 0) c.keep(c[1], *s);
  c.reply.count(removed);
}

void xdel(call& c) {
  auto s = c.open<stream>(c[1]);
  if (!s) return;
  if (!s->exists()) return c.reply.integer(0);
  const auto ids = read_ids(c, 2);
  if (!ids) return;
  int64_t removed = 0;
  for (const stream_id id : *ids) removed += s->erase(id) ? 1 : 0;
  if (removed > 0) c.keep(c[1], *s);
  c.reply.integer(removed);
}

// XSETID key id [ENTRIESADDED count] [MAXDELETEDID id]
void xsetid(call& c) {
  stream_id last, deleted;
  std::optional<int64_t> added;
  if (!read_id(c, 2, last)) return;
  for (size_t i = 3; i < c.size(); i += 2) {
    if (i + 1 < c.size() && c.is(i, "entriesadded")) {
      if (!c.read(i + 1, added.emplace())) return;
      if (*added < 0) return c.reply.error("ERR entries_added must be positive");
    } else if (i + 1 < c.size() && c.is(i, "maxdeletedid")) {
      if (!read_id(c, i + 1, deleted)) return;
      if (last < deleted)
        return c.reply.error(
            "ERR The ID specified in XSETID is smaller than the provided max_deleted_entry_id");
    } else {
      return c.reply.error(syntax_error);
    }
  }
  auto s = c.open<stream>(c[1]);
  if (!s) return;
  if (!s->exists()) return c.reply.error("ERR no such key");
  if (last < s->top_id())
    return c.reply.error(
        "ERR The ID specified in XSETID is smaller than the target stream top item");
  if (added && static_cast<uint64_t>(*added) < s->length())
    return c.reply.error(
        "ERR The entries_added specified in XSETID is smaller than the target stream length");
  const auto old = s->past();
  s->set_past({last, deleted == stream_id() ? old.max_deleted : deleted,
               added ? static_cast<uint64_t>(*added) : old.added});
  c.keep(c[1], *s);
  c.reply.ok();
}

// -- reading --------------------------------------------------------------------------------------

void xlen(call& c) {
  if (const auto s = c.open<stream>(c[1])) c.reply.count(s->length());
}

void show_range(call& c, size_t start, size_t end, stream::direction d) {
  stream_id least, greatest;
  if (!read_start(c, start, least) || !read_end(c, end, greatest)) return;
  int64_t most = INT64_MAX;
  for (size_t i = 4; i < c.size(); i += 2) {
    if (!c.is(i, "count") || i + 1 == c.size()) return c.reply.error(syntax_error);
    if (!c.read(i + 1, most)) return;
  }
  const auto s = c.open<stream>(c[1]);
  if (!s) return;
  if (s->exists() && most <= 0) return c.reply.nil_array();
  show_entries(c, *s, least, greatest, d, most);
}
void xrange(call& c) { show_range(c, 2, 3, stream::direction::up); }
void xrevrange(call& c) { show_range(c, 3, 2, stream::direction::down); }

constexpr uint16_t too_few_to_trim = 6;

constexpr command entry_commands[] = {
    {{"xadd", -5, writes_stream | in("fast"), one_key, key_use::write},
     xadd,
     {.since = 1, .bounded_up_to = too_few_to_trim, .uses_dates = true}},
    {{"xtrim", -4, writes_stream | in("slow"), one_key, key_use::write},
     xtrim,
     {.since = 1, .frees = true}},
    {{"xdel", -3, writes_stream | in("fast"), one_key, key_use::write},
     xdel,
     {.since = 1, .frees = true}},
    {{"xsetid", -3, writes_stream | in("fast"), one_key, key_use::write}, xsetid, {.since = 1}},
    {{"xlen", 2, reads_stream | in("fast"), one_key},
     xlen,
     {.since = 1, .bounded_up_to = few_words, .short_reply = true}},
    {{"xrange", -4, reads_stream | in("slow"), one_key, key_use::read}, xrange, {.since = 1}},
    {{"xrevrange", -4, reads_stream | in("slow"), one_key, key_use::read}, xrevrange, {.since = 1}},
};
const registration of_streams{entry_commands};

}  // namespace

}  // namespace troupe::kv
