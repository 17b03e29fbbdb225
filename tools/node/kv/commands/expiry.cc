// The commands on the time at which a key expires, and TIME.
#include <algorithm>
#include <limits>
#include <string>

#include "tools/node/kv/commands/expiry_option.h"

namespace troupe::kv {

// Far beyond any clock, a time is only a large number.
std::optional<log_time> read_time(call& c, size_t i, int64_t unit, bool is_date, int64_t least) {
  int64_t ms = 0;
  if (!c.read(i, ms)) return std::nullopt;
  if (ms < least || __builtin_mul_overflow(ms, unit, &ms) || (!is_date && ms > max_time_to_live)) {
    c.reply.error("ERR invalid expire time in '" + std::string(c.name()) + "' command");
    return std::nullopt;
  }
  if (is_date) return c.time_of_date(ms);
  if (__builtin_add_overflow(ms, c.data().time().value, &ms))
    ms = std::numeric_limits<int64_t>::max();
  return log_time(static_cast<uint64_t>(std::max<int64_t>(1, ms)));
}

bool expiry_option::take(call& c, size_t& i) {
  if (given_) return false;
  if (c.is(i, alone_)) return given_ = true;
  is_date_ = c.is(i, "exat") || c.is(i, "pxat");
  if (i + 1 == c.size() || !(is_date_ || c.is(i, "ex") || c.is(i, "px"))) return false;
  unit_ = c.is(i, "ex") || c.is(i, "exat") ? 1000 : 1;
  number_ = ++i;
  return given_ = true;
}

std::optional<log_time> expiry_option::read(call& c) const {
  return number_ == 0 ? log_time() : read_time(c, number_, unit_, is_date_, 1);
}

namespace {

struct expire_conditions {
  bool nx = false, xx = false, gt = false, lt = false;

  // A key that does not expire counts as the latest.
  bool allow(log_time old, log_time now) const {
    const bool later = old && now > old, earlier = !old || now < old;
    return !(nx && old) && !(xx && !old) && !(gt && !later) && !(lt && !earlier);
  }
};

std::optional<expire_conditions> read_conditions(call& c) {
  expire_conditions only;
  for (size_t i = 3; i < c.size(); ++i) {
    if (c.read_flag(i, {{"nx", &only.nx}, {"xx", &only.xx}, {"gt", &only.gt}, {"lt", &only.lt}}))
      continue;
    c.reply.error("ERR Unsupported option " + std::string(c[i].substr(0, 128)));
    return std::nullopt;
  }
  if (only.nx && (only.xx || only.gt || only.lt))
    c.reply.error("ERR NX and XX, GT or LT options at the same time are not compatible");
  else if (only.gt && only.lt)
    c.reply.error("ERR GT and LT options at the same time are not compatible");
  else
    return only;
  return std::nullopt;
}

template <int64_t Unit, bool IsDate>
void expire(call& c) {
  const auto only = read_conditions(c);
  if (!only) return;
  const auto time = read_time(c, 2, Unit, IsDate, std::numeric_limits<int64_t>::min());
  if (!time) return;
  const auto old = c.find(c[1]);
  if (!old || !only->allow(old->expires, *time)) return c.reply.integer(0);
  if (*time <= c.data().time())
    c.data().erase(c[1]);
  else
    c.data().set_expiry(c[1], *time);
  c.reply.integer(1);
}

void persist(call& c) {
  const auto old = c.find(c[1]);
  if (!old || !old->expires) return c.reply.integer(0);
  c.data().set_expiry(c[1], {});
  c.reply.integer(1);
}

log_time time_now(call& c) { return std::max(c.data().time(), c.ctx.clock); }

// A key that has just expired may not be removed yet at this node.
template <int64_t Unit, bool IsDate>
void ttl(call& c) {
  const auto value = c.find(c[1]);
  if (!value || !value->expires) return c.reply.integer(value ? -1 : -2);
  const log_time end = value->expires;
  const uint64_t ms = IsDate ? c.date_of(end) : end.value - std::min(time_now(c), end).value;
  c.reply.integer(static_cast<int64_t>((ms + Unit / 2) / Unit));
}

// The seconds since 1970, and the microseconds since then. They are whole milliseconds.
void time(call& c) {
  if (!time_now(c)) return c.reply.error(unknown_operation);  // as for commands that need the time
  const uint64_t ms = c.date_of(time_now(c));
  std::string parts;
  resp::append_array(parts, 2);
  resp::append_bulk(parts, std::to_string(ms / 1000));
  resp::append_bulk(parts, std::to_string(ms % 1000 * 1000));
  c.reply.append(parts);
}

constexpr uint32_t reads = in("keyspace") | in("read") | in("fast");
constexpr uint32_t writes = in("keyspace") | in("write") | in("fast");
constexpr traits takes_date{.bounded_up_to = few_words, .frees = true, .uses_dates = true};
constexpr traits returns_date{.bounded_up_to = few_words, .short_reply = true, .uses_dates = true};

constexpr command table[] = {
    {{"expire", -3, writes, one_key, key_use::write}, expire<1000, false>, bounded_removal},
    {{"pexpire", -3, writes, one_key, key_use::write}, expire<1, false>, bounded_removal},
    {{"expireat", -3, writes, one_key, key_use::write}, expire<1000, true>, takes_date},
    {{"pexpireat", -3, writes, one_key, key_use::write}, expire<1, true>, takes_date},
    {{"persist", 2, writes, one_key, key_use::write}, persist, bounded_removal},
    {{"ttl", 2, reads, one_key, key_use::read}, ttl<1000, false>, bounded_number},
    {{"pttl", 2, reads, one_key, key_use::read}, ttl<1, false>, bounded_number},
    {{"expiretime", 2, reads, one_key, key_use::read}, ttl<1000, true>, returns_date},
    {{"pexpiretime", 2, reads, one_key, key_use::read}, ttl<1, true>, returns_date},
    {{"time", 1, in("fast")}, time, returns_date},
};
const registration of_expiry{table};

}  // namespace
}  // namespace troupe::kv
