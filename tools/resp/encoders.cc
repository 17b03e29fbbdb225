#include "tools/resp/encoders.h"

#include <algorithm>
#include <limits>
#include <optional>

#include "tools/kv/reply.h"
#include "tools/resp/text.h"

namespace troupe::resp {
namespace {

using kv::op;

// The name of the command in lower case, for its errors.
std::string name_in_errors(words command) { return lower(command[0]); }

// Times from now on have to end before the numbers do.
constexpr int64_t longest = std::numeric_limits<int64_t>::max() - (int64_t{1} << 41);

void invalid_time(words command, request& out) {
  set_error("ERR invalid expire time in '" + name_in_errors(command) + "' command", out);
}

// -- options for when a key expires ---------------------------------------------------------------

// EX, PX, EXAT, PXAT and a number; or a word that stands alone.
class expiry_options {
 public:
  // `alone`: KEEPTTL or PERSIST, and its flag.
  expiry_options(words command, std::string_view alone, kv::when_flag flag)
      : command_(command), alone_(alone), flag_(flag) {}

  // Whether the option at `i` is one of these. Moves `i` to its last word.
  bool take(size_t& i);
  bool given() const { return taken_ > 0; }
  uint8_t flags() const { return flags_; }

  // False when something is wrong with them. Then there is an error text, or a reply in `out`.
  bool read(std::string_view& error, request& out);
  int64_t when() const { return when_; }

 private:
  struct kind {
    std::string_view name;
    int64_t unit;
    uint8_t flags;
  };
  static constexpr kind kinds[] = {
      {"ex", 1000, 0}, {"px", 1, 0}, {"exat", 1000, kv::absolute}, {"pxat", 1, kv::absolute}};

  const words command_;
  const std::string_view alone_;
  const kv::when_flag flag_;
  int taken_ = 0;
  uint8_t flags_ = 0;
  int64_t unit_ = 0;
  std::string_view number_;
  int64_t when_ = 0;
};

bool expiry_options::take(size_t& i) {
  if (same_word(command_[i], alone_)) {
    flags_ |= flag_;
    return ++taken_, true;
  }
  for (const kind& k : kinds) {
    if (i + 1 == command_.size() || !same_word(command_[i], k.name)) continue;
    flags_ |= k.flags;
    unit_ = k.unit;
    number_ = command_[++i];
    return ++taken_, true;
  }
  return false;
}

bool expiry_options::read(std::string_view& error, request& out) {
  if (taken_ > 1) return error = kv::syntax_error, false;
  if (unit_ == 0) return true;
  if (!kv::parse_integer(number_, when_)) return error = kv::not_an_integer, false;
  const bool fits = when_ > 0 && !__builtin_mul_overflow(when_, unit_, &when_);
  if (fits && (flags_ & kv::absolute) != 0) return to_log_time(when_, out);
  if (fits && when_ <= longest) return true;
  return invalid_time(command_, out), false;
}

}  // namespace

// -- values ---------------------------------------------------------------------------------------

// Without a time, the command is the one that older versions know, too.
std::string_view encode_set(words command, request& out) {
  expiry_options expiry(command, "keepttl", kv::keep);
  uint8_t flags = 0;
  std::optional<std::string_view> expected;
  for (size_t i = 3; i < command.size(); ++i) {
    if (same_word(command[i], "nx"))
      flags |= kv::only_if_absent;
    else if (same_word(command[i], "xx"))
      flags |= kv::only_if_present;
    else if (same_word(command[i], "get"))
      flags |= kv::return_old;
    else if (same_word(command[i], "ifeq") && i + 1 < command.size() && !expected)
      expected = command[++i];
    else if (!expiry.take(i))
      return kv::syntax_error;
  }
  const int conditions = ((flags & kv::only_if_absent) != 0) +
                         ((flags & kv::only_if_present) != 0) + expected.has_value();
  if (conditions > 1) return kv::syntax_error;
  std::string_view error;
  if (!expiry.read(error, out)) return error;
  if ((flags & kv::return_old) != 0) out.answer = old_value;
  if (!expiry.given() && !expected) {
    kv::encode(op::set, flags, command.subspan(1, 2), out.bytes);
    return {};
  }
  flags |= expiry.given() ? expiry.flags() : uint8_t{kv::never};
  const std::string when = kv::encode_number(expiry.when());
  const std::string_view args[] = {command[1], command[2], when, expected.value_or("")};
  kv::encode(op::put, flags, words(args).first(expected ? 4 : 3), out.bytes);
  return {};
}

template <op What>
std::string_view encode_pairs(words command, request& out) {
  if (command.size() % 2 != 0) return plain<What>(command, out);
  set_error("ERR wrong number of arguments for '" + name_in_errors(command) + "' command", out);
  return {};
}
template std::string_view encode_pairs<op::mset>(words, request&);
template std::string_view encode_pairs<op::mset_absent>(words, request&);

std::string_view encode_setrange(words command, request& out) {
  int64_t offset = 0;
  if (!kv::parse_integer(command[2], offset)) return kv::not_an_integer;
  if (offset < 0) return "ERR offset is out of range";
  const std::string number = kv::encode_number(offset);
  const std::string_view args[] = {command[1], number, command[3]};
  kv::encode(op::set_range, 0, args, out.bytes);
  return {};
}

std::string_view encode_getrange(words command, request& out) {
  int64_t first = 0, last = 0;
  if (!kv::parse_integer(command[2], first) || !kv::parse_integer(command[3], last))
    return kv::not_an_integer;
  const std::string from = kv::encode_number(first), to = kv::encode_number(last);
  const std::string_view args[] = {command[1], from, to};
  kv::encode(op::get_range, 0, args, out.bytes);
  return {};
}

std::string_view encode_cas(words command, request& out) {
  if (command[2] != "NIL") return plain<op::cas>(command, out);
  const std::string_view args[] = {command[1], command[3]};
  kv::encode(op::cas_absent, 0, args, out.bytes);
  return {};
}

std::string_view encode_increment(std::string_view key, int64_t by, request& out) {
  const std::string number = kv::encode_number(by);
  const std::string_view args[] = {key, number};
  kv::encode(op::incr_by, 0, args, out.bytes);
  return {};
}

std::string_view encode_incrby(words command, request& out) {
  int64_t by = 0;
  if (!kv::parse_integer(command[2], by)) return kv::not_an_integer;
  return encode_increment(command[1], by, out);
}

std::string_view encode_decrby(words command, request& out) {
  int64_t by = 0;
  if (!kv::parse_integer(command[2], by)) return kv::not_an_integer;
  if (by == std::numeric_limits<int64_t>::min()) return "ERR decrement would overflow";
  return encode_increment(command[1], -by, out);
}

// -- expiry ---------------------------------------------------------------------------------------

template <int64_t Unit>
std::string_view encode_setex(words command, request& out) {
  int64_t when = 0;
  if (!kv::parse_integer(command[2], when)) return kv::not_an_integer;
  if (when <= 0 || __builtin_mul_overflow(when, Unit, &when) || when > longest)
    return invalid_time(command, out), "";
  const std::string number = kv::encode_number(when);
  const std::string_view args[] = {command[1], command[3], number};
  kv::encode(op::put, 0, args, out.bytes);
  return {};
}
template std::string_view encode_setex<1>(words, request&);
template std::string_view encode_setex<1000>(words, request&);

std::string_view encode_getex(words command, request& out) {
  expiry_options expiry(command, "persist", kv::never);
  for (size_t i = 2; i < command.size(); ++i)
    if (!expiry.take(i)) return kv::syntax_error;
  // Where there is no such key, Redis does not look at the time.
  std::string_view error;
  int64_t time = kv::invalid_time;
  if (expiry.read(error, out))
    time = expiry.when();
  else if (error == kv::not_an_integer)
    time = kv::no_integer;
  else if (!error.empty() || out.refused)
    return error;
  out.kind = request_kind::write;
  const std::string when = kv::encode_number(time);
  const std::string_view args[] = {command[1], when};
  out.answer = old_value;
  kv::encode(op::get_expire, expiry.given() ? expiry.flags() : uint8_t{kv::keep}, args, out.bytes);
  return {};
}

template <int64_t Unit, bool IsTime>
std::string_view encode_expire(words command, request& out) {
  uint8_t flags = 0;
  for (const auto option : command.subspan(3)) {
    if (same_word(option, "nx"))
      flags |= kv::only_if_lasting;
    else if (same_word(option, "xx"))
      flags |= kv::only_if_expiring;
    else if (same_word(option, "gt"))
      flags |= kv::only_if_later;
    else if (same_word(option, "lt"))
      flags |= kv::only_if_earlier;
    else
      return set_error("ERR Unsupported option " + std::string(option.substr(0, 128)), out), "";
  }
  if ((flags & kv::only_if_lasting) != 0 && flags != kv::only_if_lasting)
    return "ERR NX and XX, GT or LT options at the same time are not compatible";
  if ((flags & kv::only_if_later) != 0 && (flags & kv::only_if_earlier) != 0)
    return "ERR GT and LT options at the same time are not compatible";
  int64_t when = 0;
  if (!kv::parse_integer(command[2], when)) return kv::not_an_integer;
  if (__builtin_mul_overflow(when, Unit, &when) || (!IsTime && when > longest))
    return invalid_time(command, out), "";
  if (IsTime && !to_log_time(when, out)) return {};
  if (IsTime) flags |= kv::absolute;
  const std::string number = kv::encode_number(when);
  const std::string_view args[] = {command[1], number};
  kv::encode(op::expire, flags, args, out.bytes);
  return {};
}
template std::string_view encode_expire<1, false>(words, request&);
template std::string_view encode_expire<1000, false>(words, request&);
template std::string_view encode_expire<1, true>(words, request&);
template std::string_view encode_expire<1000, true>(words, request&);

// -- all keys -------------------------------------------------------------------------------------

std::string_view encode_flushall(words command, request& out) {
  const bool known =
      command.size() == 1 ||
      (command.size() == 2 && (same_word(command[1], "sync") || same_word(command[1], "async")));
  if (!known) return kv::syntax_error;
  kv::encode(op::flush_all, 0, {}, out.bytes);
  return {};
}

std::string_view encode_scan(words command, request& out) {
  // At most 48 bits, so that a signed integer holds every cursor.
  int64_t cursor = 0;
  if (!kv::parse_integer(command[1], cursor) || cursor < 0) return "ERR invalid cursor";
  int64_t count = 10;
  std::optional<std::string_view> pattern;
  std::string type;
  for (size_t i = 2; i < command.size(); i += 2) {
    if (i + 1 == command.size()) return kv::syntax_error;
    if (same_word(command[i], "match")) {
      pattern = command[i + 1];
    } else if (same_word(command[i], "type")) {
      type = lower(command[i + 1]);
    } else if (same_word(command[i], "count")) {
      if (!kv::parse_integer(command[i + 1], count)) return kv::not_an_integer;
      if (count < 1) return kv::syntax_error;
    } else {
      return kv::syntax_error;
    }
  }
  const std::string at = kv::encode_number(cursor);
  const std::string n = kv::encode_number(count);
  // Older nodes know no type.
  const std::string_view args[] = {at, n, pattern.value_or("*"), type};
  const size_t given = !type.empty() ? 4 : pattern ? 3 : 2;
  kv::encode(op::scan, 0, words(args).first(given), out.bytes);
  return {};
}

// -- questions to the node ------------------------------------------------------------------------

std::string_view encode_loghash(words command, request& out) {
  int64_t index = 0;
  if (!kv::parse_integer(command[1], index) || index < 0) return kv::not_an_integer;
  out.admin = admin_request::log_hash;
  out.argument = static_cast<uint64_t>(index);
  return {};
}

// INFO [section …]: one section, or all.
std::string_view encode_info(words command, request& out) {
  out.admin = admin_request::info;
  if (command.size() == 1) out.argument = UINT64_MAX;
  for (const std::string_view word : command.subspan(1)) {
    const bool all =
        same_word(word, "all") || same_word(word, "default") || same_word(word, "everything");
    for (size_t i = 0; i < std::size(info_sections); ++i)
      if (all || same_word(word, info_sections[i])) out.argument |= uint64_t{1} << i;
  }
  return {};
}

}  // namespace troupe::resp
