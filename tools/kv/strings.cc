#include "tools/kv/strings.h"

#include <algorithm>
#include <charconv>
#include <limits>

namespace troupe::kv {
namespace {

// The length of the longest number.
constexpr size_t max_number_bytes = 20;

bool is_too_long(const std::optional<store::value>& old, const reply_text& reply) {
  return old && old->size > reply.most_returned;
}

// Those that want a string at their key.
bool needs_string(const command& c) {
  switch (c.what) {
    case op::set:
    case op::put:
      return (c.flags & return_old) != 0 || c.count == 4;
    case op::getset:
    case op::incr_by:
    case op::append:
    case op::cas:
    case op::get_expire:
    case op::get_del:
    case op::del_if:
    case op::set_range:
    case op::get:
    case op::strlen:
    case op::get_range:
      return true;
    default:
      return false;
  }
}

}  // namespace

std::optional<std::string_view> strings::execute(command& c) {
  if (has_wrong_type(c)) return reply_.error(wrong_type);
  switch (c.what) {
    case op::set:
      return set(c);
    case op::getset:
      return getset(c);
    case op::incr_by:
      return incr_by(c);
    case op::append:
      return append(c);
    case op::mset:
      return mset(c);
    case op::cas:
      return cas(c);
    case op::cas_absent:
      return cas_absent(c);
    case op::put:
      return put(c);
    case op::expire:
      return expire(c);
    case op::persist:
      return persist(c);
    case op::get_expire:
      return get_expire(c);
    case op::get_del:
      return get_del(c);
    case op::del_if:
      return del_if(c);
    case op::mset_absent:
      return mset_absent(c);
    case op::set_range:
      return set_range(c);
    default:
      return std::nullopt;
  }
}

std::optional<std::string_view> strings::answer(command& c, log_time clock) {
  if (has_wrong_type(c)) return reply_.error(wrong_type);
  switch (c.what) {
    case op::get: {
      const auto value = data_.find(c.args.take());
      return value && value->size > reply_.most ? reply_.too_long() : bulk_or_nil(value);
    }
    case op::strlen: {
      const auto value = data_.find(c.args.take());
      return reply_.integer(value ? static_cast<int64_t>(value->size) : 0);
    }
    case op::mget:
      return mget(c);
    case op::ttl:
      return ttl(c, clock);
    case op::get_range:
      return get_range(c);
    default:
      return std::nullopt;
  }
}

bool strings::has_wrong_type(const command& c) {
  if (!data_.has_collections() || !needs_string(c)) return false;
  const auto value = data_.find(arguments(c.args).take());
  return value && value->type != value_type::string;
}

std::string_view strings::set(command& c) {
  const std::string_view key = c.args.take();
  const std::string_view value = c.args.take();
  if (c.flags == 0) {
    data_.put(key, value);
    return ok_reply;
  }
  const auto old = data_.find(key);
  const bool refused =
      (old && (c.flags & only_if_absent) != 0) || (!old && (c.flags & only_if_present) != 0);
  std::string_view reply = refused ? nil_reply : ok_reply;
  if ((c.flags & return_old) != 0) {
    if (is_too_long(old, reply_)) return old_value_too_long;
    reply = bulk_or_nil(old);
  }
  if (!refused) data_.put(key, value);
  return reply;
}

std::string_view strings::getset(command& c) {
  const std::string_view key = c.args.take();
  const auto old = data_.find(key);
  if (is_too_long(old, reply_)) return old_value_too_long;
  const std::string_view reply = bulk_or_nil(old);
  data_.put(key, c.args.take());
  return reply;
}

std::string_view strings::incr_by(command& c) {
  const std::string_view key = c.args.take();
  const int64_t by = c.args.take_number();
  const auto old = data_.find(key);
  int64_t n = 0;
  if (old && (old->size > max_number_bytes || !parse_integer(data_.read(*old), n)))
    return reply_.error(not_an_integer);
  if (__builtin_add_overflow(n, by, &n))
    return reply_.error("ERR increment or decrement would overflow");
  char text[24];
  const char* end = std::to_chars(text, text + sizeof text, n).ptr;
  data_.put(key, {text, static_cast<size_t>(end - text)}, old ? old->expires : log_time());
  return reply_.integer(n);
}

std::string_view strings::append(command& c) {
  const std::string_view key = c.args.take();
  const std::string_view tail = c.args.take();
  const auto old = data_.find(key);
  if (old && old->size + tail.size() > max_value_bytes)
    return reply_.error("ERR string exceeds maximum allowed size (33554432 bytes)");
  if (old) return reply_.integer(static_cast<int64_t>(data_.append(key, tail)));
  data_.put(key, tail);
  return reply_.integer(static_cast<int64_t>(tail.size()));
}

std::string_view strings::mset(command& c) {
  // Nothing can fail any more: all arguments were checked when the command was parsed.
  while (!c.args.done()) {
    const std::string_view key = c.args.take();
    data_.put(key, c.args.take());
  }
  return ok_reply;
}

std::string_view strings::mset_absent(command& c) {
  for (arguments rest = c.args; !rest.done(); rest.take())
    if (data_.find(rest.take())) return reply_.integer(0);
  mset(c);
  return reply_.integer(1);
}

std::string_view strings::cas(command& c) {
  const std::string_view key = c.args.take();
  const auto value = data_.find(key);
  if (!holds(value, c.args.take())) return reply_.integer(0);
  data_.put(key, c.args.take());
  return reply_.integer(1);
}

std::string_view strings::cas_absent(command& c) {
  const std::string_view key = c.args.take();
  if (data_.find(key)) return reply_.integer(0);
  data_.put(key, c.args.take());
  return reply_.integer(1);
}

bool strings::holds(const std::optional<store::value>& value, std::string_view expected) {
  return value && value->size == expected.size() && data_.read(*value) == expected;
}

std::string_view strings::set_range(command& c) {
  const std::string_view key = c.args.take();
  const auto offset = static_cast<uint64_t>(c.args.take_number());
  const std::string_view part = c.args.take();
  const auto old = data_.find(key);
  if (part.empty()) return reply_.integer(old ? static_cast<int64_t>(old->size) : 0);
  if (offset > max_value_bytes || offset + part.size() > max_value_bytes)
    return reply_.error("ERR string exceeds maximum allowed size (33554432 bytes)");
  if (old && offset + part.size() <= old->size) {
    const auto size = static_cast<int64_t>(old->size);
    data_.overwrite(key, offset, part);
    return reply_.integer(size);
  }
  std::string value(old ? data_.read(*old) : std::string_view());
  value.resize(std::max(value.size(), offset + part.size()));
  value.replace(offset, part.size(), part);
  data_.put(key, value, old ? old->expires : log_time());
  return reply_.integer(static_cast<int64_t>(value.size()));
}

// -- keys that expire -----------------------------------------------------------------------------

// When the key expires, by the next argument. Far beyond any clock, it is only a large number.
log_time strings::time_of(command& c, const std::optional<store::value>& old) {
  const auto when = c.args.take_number();
  if ((c.flags & keep) != 0) return old ? old->expires : log_time();
  if ((c.flags & never) != 0) return {};
  int64_t time = 0;
  const auto now = static_cast<int64_t>((c.flags & absolute) != 0 ? 0 : data_.time().value);
  if (__builtin_add_overflow(now, when, &time)) time = std::numeric_limits<int64_t>::max();
  return log_time(static_cast<uint64_t>(std::max<int64_t>(1, time)));
}

std::string_view strings::put(command& c) {
  const std::string_view key = c.args.take(), value = c.args.take();
  const auto old = data_.find(key);
  const auto expires = time_of(c, old);
  const bool conditional = !c.args.done();
  const bool refused = (old && (c.flags & only_if_absent) != 0) ||
                       (!old && (c.flags & only_if_present) != 0) ||
                       (conditional && !holds(old, c.args.take()));
  std::string_view reply = refused ? nil_reply : ok_reply;
  if ((c.flags & return_old) != 0) {
    if (is_too_long(old, reply_)) return old_value_too_long;
    reply = bulk_or_nil(old);
  }
  if (!refused) data_.put(key, value, expires);
  return reply;
}

std::string_view strings::expire(command& c) {
  const std::string_view key = c.args.take();
  const auto old = data_.find(key);
  if (!old) return reply_.integer(0);
  const auto time = time_of(c, old);
  constexpr log_time at_the_end(std::numeric_limits<uint64_t>::max());
  const auto before = old->expires ? old->expires : at_the_end;
  const bool refused = ((c.flags & only_if_expiring) != 0 && !old->expires) ||
                       ((c.flags & only_if_lasting) != 0 && old->expires) ||
                       ((c.flags & only_if_later) != 0 && time <= before) ||
                       ((c.flags & only_if_earlier) != 0 && time >= before);
  if (refused) return reply_.integer(0);
  if (time <= data_.time())
    data_.erase(key);
  else
    data_.set_expiry(key, time);
  return reply_.integer(1);
}

std::string_view strings::persist(command& c) {
  const std::string_view key = c.args.take();
  const auto old = data_.find(key);
  if (!old || !old->expires) return reply_.integer(0);
  data_.set_expiry(key, {});
  return reply_.integer(1);
}

std::string_view strings::get_expire(command& c) {
  const std::string_view key = c.args.take();
  const auto old = data_.find(key);
  if (!old) return nil_reply;
  if (is_too_long(old, reply_)) return old_value_too_long;
  const auto when = arguments(c.args).take_number();
  if (when == invalid_time) return reply_.error("ERR invalid expire time in 'getex' command");
  if (when == no_integer) return reply_.error(not_an_integer);
  const auto reply = bulk_or_nil(old);
  const auto time = time_of(c, old);
  if (time && time <= data_.time())
    data_.erase(key);
  else
    data_.set_expiry(key, time);
  return reply;
}

std::string_view strings::get_del(command& c) {
  const std::string_view key = c.args.take();
  const auto old = data_.find(key);
  if (!old) return nil_reply;
  if (is_too_long(old, reply_)) return old_value_too_long;
  const auto reply = bulk_or_nil(old);
  data_.erase(key);
  return reply;
}

std::string_view strings::del_if(command& c) {
  const std::string_view key = c.args.take();
  if (!holds(data_.find(key), c.args.take())) return reply_.integer(0);
  data_.erase(key);
  return reply_.integer(1);
}

// A key that has just expired may not be removed yet at this node.
std::string_view strings::ttl(command& c, log_time clock) {
  const auto value = data_.find(c.args.take());
  if (!value) return reply_.integer(-2);
  if (!value->expires) return reply_.integer(-1);
  const auto now = (c.flags & as_a_time) != 0 ? log_time() : std::max(data_.time(), clock);
  const auto ms = static_cast<int64_t>(value->expires.value - std::min(now, value->expires).value);
  return reply_.integer((c.flags & in_seconds) != 0 ? ms / 1000 + (ms % 1000 >= 500) : ms);
}

// -- queries --------------------------------------------------------------------------------------

// Both ends count, and from the end of the value when they are negative.
std::string_view strings::get_range(command& c) {
  const auto value = data_.find(c.args.take());
  const auto size = static_cast<int64_t>(value ? value->size : 0);
  int64_t first = c.args.take_number(), last = c.args.take_number();
  const bool nothing = first < 0 && last < 0 && first > last;
  if (first < 0) first = std::max<int64_t>(0, first + size);
  if (last < 0) last = std::max<int64_t>(0, last + size);
  last = std::min(last, size - 1);
  if (nothing || first > last || size == 0) return "$0\r\n\r\n";
  if (static_cast<size_t>(last - first) >= reply_.most) return reply_.too_long();
  reply_.text.clear();
  append_bulk(reply_.text, data_.read(*value, static_cast<size_t>(first),
                                      static_cast<size_t>(last - first + 1)));
  return reply_.text;
}

std::string_view strings::mget(command& c) {
  reply_.text.clear();
  append_array(reply_.text, c.count);
  while (!c.args.done()) {
    const auto value = data_.find(c.args.take());
    if (!value || value->type != value_type::string)
      reply_.text.append(nil_reply);
    else if (reply_.text.size() + value->size > reply_.most)
      return reply_.too_long();
    else
      append_bulk(reply_.text, data_.read(*value));
  }
  return reply_.text;
}

std::string_view strings::bulk_or_nil(const std::optional<store::value>& value) {
  if (!value) return nil_reply;
  reply_.text.clear();
  append_bulk(reply_.text, data_.read(*value));
  return reply_.text;
}

}  // namespace troupe::kv
