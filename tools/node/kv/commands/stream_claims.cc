// The commands on the pending entries of a group. Their words begin with key and group.
#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "tools/node/kv/commands/stream_words.h"

namespace troupe::kv {
namespace {

void xack(call& c) {
  auto s = c.open<stream>(c[1]);
  if (!s) return;
  if (!s->readers().find(c[2])) return c.reply.integer(0);
  const auto ids = read_ids(c, 3);
  if (!ids) return;
  int64_t count = 0;
  for (const stream_id id : *ids) count += s->readers().erase_pending(c[2], id) ? 1 : 0;
  if (count > 0) c.keep(c[1], *s);
  c.reply.integer(count);
}

// -- listing --------------------------------------------------------------------------------------

bool has_idled(call& c, log_time since, int64_t least) {
  return std::cmp_greater_equal(idle_since(c, since), least);
}

void show_pending_summary(call& c, const consumer_groups& groups) {
  const uint64_t count = groups.count_pending({c[2]});
  c.reply.begin(group::array, 4);
  c.reply.count(count);
  if (count == 0) {
    c.reply.nil();
    c.reply.nil();
    return c.reply.nil_array();
  }
  c.reply.bulk(groups.pending_at(c[2], 0).text());
  c.reply.bulk(groups.pending_at(c[2], count - 1).text());
  const size_t mark = c.reply.mark();
  uint64_t consumers = 0;
  groups.walk_consumers(c[2], [&](std::string_view consumer, log_time) {
    const uint64_t own = groups.count_pending({c[2], consumer});
    if (own == 0) return true;
    c.reply.begin(group::array, 2);
    c.reply.bulk(consumer);
    c.reply.bulk(std::to_string(own));
    ++consumers;
    return !c.reply.full();
  });
  c.reply.begin_at(mark, group::array, consumers);
}

// XPENDING key group [[IDLE ms] start end count [consumer]]
void xpending(call& c) {
  if (c.size() == 3) {
    if (const auto s = open_with_group(c)) show_pending_summary(c, s->readers());
    return;
  }
  if (c.size() < 6 || c.size() > 9) return c.reply.error(syntax_error);
  int64_t min_idle = 0, most = 0, count = 0;
  const size_t at = c.is(3, "idle") ? 5 : 3;
  if (at == 5 && !c.read(4, min_idle)) return;
  if (c.size() < at + 3) return c.reply.error(syntax_error);
  stream_id least, greatest;
  if (!c.read(at + 2, most) || !read_start(c, at, least) || !read_end(c, at + 1, greatest)) return;
  const auto s = open_with_group(c);
  if (!s) return;
  const auto consumer = at + 3 < c.size() ? std::optional(c[at + 3]) : std::nullopt;
  s->readers().walk_pending({c[2], consumer}, least, [&](consumer_groups::pending p) {
    if (count >= most || p.id > greatest) return false;
    if (!has_idled(c, p.delivered, min_idle)) return true;
    c.charge(200);
    c.reply.begin(group::array, 4);
    c.reply.bulk(p.id.text());
    c.reply.bulk(p.consumer);
    c.reply.count(idle_since(c, p.delivered));
    c.reply.count(p.deliveries);
    ++count;
    return !c.reply.full();
  });
  c.reply.begin_at(0, group::array, count);
}

// -- claiming -------------------------------------------------------------------------------------

struct claim_options {
  int64_t min_idle = 0;
  log_time delivered;
  int64_t deliveries = -1;  // negative: they are counted
  stream_id last;           // the group has read at least so far
  bool force = false, just_id = false, keep_deleted = false;
};

// The entries that the consumer in the fourth word takes. They are in the reply at once, but change
// only with keep(), because a reply that is too long is an error.
class claims {
 public:
  enum class outcome : uint8_t { left, taken, deleted };

  claims(call& c, stream& s, const claim_options& o) : c_(c), s_(s), o_(o) {}
  uint64_t taken() const { return taken_; }

  outcome claim(stream_id id) {
    const auto old = pending_now(id);
    const auto e = s_.find(id);
    if (!e && !o_.keep_deleted) return old ? change(id, std::nullopt) : outcome::left;
    if (old ? !has_idled(c_, old->delivered, o_.min_idle) : !o_.force) return outcome::left;
    if (e && !o_.just_id)
      show_entry(c_, *e);
    else
      c_.reply.bulk(id.text());
    ++taken_;
    const uint64_t counted = (old ? old->deliveries : 1) + (o_.just_id ? 0 : 1);
    const uint64_t deliveries = o_.deliveries < 0 ? counted : static_cast<uint64_t>(o_.deliveries);
    return change(id, {{id, c_[3], o_.delivered, deliveries}});
  }

  void keep() {
    if (!c_.reply.may_return(c_.reply.mark())) return;
    consumer_groups& groups = s_.readers();
    const auto position = groups.find(c_[2]);
    const bool moves = position && position->last < o_.last;
    if (moves) groups.put(c_[2], {o_.last, position->entries_read});
    if (taken_ > 0) groups.put_consumer(c_[2], c_[3], c_.data().time());
    for (const auto& [id, p] : changes_) {
      if (p)
        groups.put_pending(c_[2], *p);
      else
        groups.erase_pending(c_[2], id);
    }
    if (moves || !changes_.empty()) c_.keep(c_[1], s_);
  }

 private:
  using maybe_pending = std::optional<consumer_groups::pending>;

  maybe_pending pending_now(stream_id id) const {
    const auto changed = changes_.find(id);
    return changed != changes_.end() ? changed->second : s_.readers().find_pending(c_[2], id);
  }
  outcome change(stream_id id, const maybe_pending& p) {
    c_.charge(200);
    c_.borrow(160);
    changes_[id] = p;
    return p ? outcome::taken : outcome::deleted;
  }

  call& c_;
  stream& s_;
  const claim_options o_;
  std::map<stream_id, maybe_pending> changes_;
  uint64_t taken_ = 0;
};

// IDLE or TIME, and its number. What is not between 1970 and now is now.
bool read_delivery_time(call& c, size_t i, log_time& time) {
  const bool is_date = c.is(i, "time");
  int64_t ms = 0;
  if (!c.read(i + 1, ms,
              is_date ? "ERR Invalid TIME option argument for XCLAIM"
                      : "ERR Invalid IDLE option argument for XCLAIM"))
    return false;
  time = c.data().time();
  if (ms >= 0 && std::cmp_less_equal(ms, c.date_of(time)))
    time = is_date ? c.time_of_date(ms) : log_time(time.value - static_cast<uint64_t>(ms));
  return true;
}

// Steps to the last word of the option.
bool read_claim_option(call& c, size_t& i, claim_options& o) {
  if (c.is(i, "force")) return o.force = true;
  if (c.is(i, "justid")) return o.just_id = true;
  if (c.is(i, "keepdeleted")) return o.keep_deleted = true;
  if (i + 1 < c.size()) {
    if (c.is(i, "idle") || c.is(i, "time")) return read_delivery_time(c, i++, o.delivered);
    if (c.is(i, "lastid")) return read_id(c, ++i, o.last);
    if (c.is(i, "retrycount"))
      return c.read(++i, o.deliveries, "ERR Invalid RETRYCOUNT option argument for XCLAIM");
  }
  c.reply.error("ERR Unrecognized XCLAIM option " + in_quotes(c[i]));
  return false;
}

// XCLAIM key group consumer min-idle id… [option…]
void xclaim(call& c) {
  auto s = open_with_group(c);
  claim_options o{.delivered = c.data().time()};
  if (!s || !c.read(4, o.min_idle, "ERR Invalid min-idle-time argument for XCLAIM")) return;
  size_t end = 5;
  while (end < c.size() && id_in(c[end])) ++end;
  for (size_t i = end; i < c.size(); ++i)
    if (!read_claim_option(c, i, o)) return;
  if (o.keep_deleted && !(o.force && o.just_id))
    return c.reply.error("ERR KEEPDELETED requires FORCE and JUSTID");
  if (!is_name(c, 3)) return;
  claims all(c, *s, o);
  for (size_t i = 5; i < end && !c.reply.full(); ++i) all.claim(id_in(c[i]).value_or(stream_id()));
  c.reply.begin_at(0, group::array, all.taken());
  all.keep();
}

// XAUTOCLAIM key group consumer min-idle start [COUNT count] [JUSTID]
void xautoclaim(call& c) {
  constexpr std::string_view bad_count = "ERR COUNT must be > 0";
  claim_options o{.delivered = c.data().time()};
  stream_id start, cursor;
  int64_t wanted = 100;
  if (!c.read(4, o.min_idle, "ERR Invalid min-idle-time argument for XAUTOCLAIM")) return;
  if (!read_start(c, 5, start)) return;
  for (size_t i = 6; i < c.size(); ++i) {
    if (c.is(i, "justid")) {
      o.just_id = true;
    } else if (c.is(i, "count") && i + 1 < c.size()) {
      if (!c.read(++i, wanted, bad_count, 1)) return;
      if (wanted > INT64_MAX / 16) return c.reply.error(bad_count);
    } else {
      return c.reply.error(syntax_error);
    }
  }
  auto s = open_with_group(c);
  if (!s || !is_name(c, 3)) return;
  claims all(c, *s, o);
  std::vector<stream_id> deleted;
  int64_t attempts = 10 * wanted;
  s->readers().walk_pending({c[2]}, start, [&](consumer_groups::pending p) {
    if (wanted == 0 || attempts-- == 0) {
      cursor = p.id;
      return false;
    }
    const auto result = all.claim(p.id);
    if (result == claims::outcome::deleted) deleted.push_back(p.id);
    if (result != claims::outcome::left) --wanted;
    return !c.reply.full();
  });
  c.reply.begin_page(3, cursor.text(), all.taken());
  c.reply.begin(group::array, deleted.size());
  for (const stream_id id : deleted) c.reply.bulk(id.text());
  all.keep();
}

constexpr command claim_commands[] = {
    {{"xack", -4, writes_stream | in("fast"), one_key, key_use::write},
     xack,
     {.since = 1, .frees = true}},
    {{"xpending", -3, reads_stream | in("slow"), one_key, key_use::read}, xpending, {.since = 1}},
    {{"xclaim", -6, writes_stream | in("fast"), one_key, key_use::write},
     xclaim,
     {.since = 1, .returns_values = true, .frees = true, .uses_dates = true}},
    {{"xautoclaim", -6, writes_stream | in("fast"), one_key, key_use::write},
     xautoclaim,
     {.since = 1, .returns_values = true, .frees = true}},
};
const registration of_stream_claims{claim_commands};

}  // namespace

}  // namespace troupe::kv
