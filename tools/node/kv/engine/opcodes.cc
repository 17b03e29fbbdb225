#include "tools/node/kv/engine/opcodes.h"

#include <array>
#include <charconv>
#include <limits>
#include <optional>

#include "tools/node/resp/text.h"

namespace troupe::kv {
namespace {

// -- words to ops: each returns false for words that its op cannot have ---------------------------

using encoder = bool (*)(words w, std::string& out);

bool as(op what, uint8_t flags, std::initializer_list<std::string_view> args, std::string& out) {
  encode(what, flags, args, out);
  return true;
}

template <op What, uint8_t Flags = 0>
bool plain(words w, std::string& out) {
  encode(What, Flags, w.subspan(1), out);
  return true;
}

template <op What>
bool pairs(words w, std::string& out) {
  return w.size() % 2 != 0 && plain<What>(w, out);
}

bool milliseconds(std::string_view word, int64_t unit, bool is_date, int64_t& ms) {
  return parse_integer(word, ms) && !__builtin_mul_overflow(ms, unit, &ms) &&
         (is_date || ms <= max_time_to_live);
}

// EX, PX, EXAT or PXAT with a number.
struct expiry_words {
  bool take(words w, size_t& i) {
    const bool in_seconds = same_word(w[i], "ex") || same_word(w[i], "exat");
    if (!in_seconds && !same_word(w[i], "px") && !same_word(w[i], "pxat")) return false;
    if (i + 1 == w.size()) return false;
    flags = w[i].size() == 4 ? absolute : 0;
    number = w[++i];
    valid = milliseconds(number, in_seconds ? 1000 : 1, flags == absolute, when) && when > 0;
    return true;
  }

  uint8_t flags = 0;
  std::string_view number;
  int64_t when = 0;
  bool valid = true;
};

bool encode_set(words w, std::string& out) {
  uint8_t flags = 0;
  std::optional<expiry_words> expiry;
  std::optional<std::string_view> expected;
  for (size_t i = 3; i < w.size(); ++i) {
    if (same_word(w[i], "nx"))
      flags |= only_if_absent;
    else if (same_word(w[i], "xx"))
      flags |= only_if_present;
    else if (same_word(w[i], "get"))
      flags |= return_old;
    else if (same_word(w[i], "ifeq") && i + 1 < w.size() && !expected)
      expected = w[++i];
    else if (!expiry && same_word(w[i], "keepttl"))
      expiry.emplace().flags = keep;
    else if (expiry || !expiry.emplace().take(w, i) || !expiry->valid)
      return false;
  }
  if (((flags & only_if_absent) != 0) + ((flags & only_if_present) != 0) + expected.has_value() > 1)
    return false;
  if (!expiry && !expected) return as(op::set, flags, {w[1], w[2]}, out);
  flags |= expiry ? expiry->flags : uint8_t{never};
  const auto when = encode_number(expiry ? expiry->when : 0);
  return expected ? as(op::put, flags, {w[1], w[2], when, *expected}, out)
                  : as(op::put, flags, {w[1], w[2], when}, out);
}

template <int64_t Unit>
bool encode_setex(words w, std::string& out) {
  int64_t ms = 0;
  return milliseconds(w[2], Unit, false, ms) && ms > 0 &&
         as(op::put, 0, {w[1], w[3], encode_number(ms)}, out);
}

// The key decides whether a wrong time is an error.
bool encode_getex(words w, std::string& out) {
  expiry_words expiry;
  size_t i = 2;
  if (w.size() == 2)
    expiry.flags = keep;
  else if (w.size() == 3 && same_word(w[2], "persist"))
    expiry.flags = never;
  else if (w.size() != 4 || !expiry.take(w, i))
    return false;
  if (!expiry.valid)
    expiry.when = parse_integer(expiry.number, expiry.when) ? invalid_time : no_integer;
  return as(op::get_expire, expiry.flags, {w[1], encode_number(expiry.when)}, out);
}

template <int64_t Unit, bool IsDate>
bool encode_expire(words w, std::string& out) {
  uint8_t flags = 0;
  for (const auto option : w.subspan(3)) {
    const uint8_t flag = same_word(option, "nx")   ? only_if_lasting
                         : same_word(option, "xx") ? only_if_expiring
                         : same_word(option, "gt") ? only_if_later
                         : same_word(option, "lt") ? only_if_earlier
                                                   : 0;
    if (flag == 0) return false;
    flags |= flag;
  }
  constexpr uint8_t both = only_if_later | only_if_earlier;
  if (((flags & only_if_lasting) != 0 && flags != only_if_lasting) || (flags & both) == both)
    return false;
  int64_t ms = 0;
  return milliseconds(w[2], Unit, IsDate, ms) &&
         as(op::expire, flags | (IsDate ? absolute : 0), {w[1], encode_number(ms)}, out);
}

template <int Sign>
bool encode_increment(words w, std::string& out) {
  int64_t by = 1;
  return (w.size() == 2 || parse_integer(w[2], by)) && !__builtin_mul_overflow(by, Sign, &by) &&
         as(op::incr_by, 0, {w[1], encode_number(by)}, out);
}

bool encode_setrange(words w, std::string& out) {
  int64_t offset = 0;
  return parse_integer(w[2], offset) && offset >= 0 &&
         as(op::set_range, 0, {w[1], encode_number(offset), w[3]}, out);
}

bool encode_getrange(words w, std::string& out) {
  int64_t first = 0, last = 0;
  return parse_integer(w[2], first) && parse_integer(w[3], last) &&
         as(op::get_range, 0, {w[1], encode_number(first), encode_number(last)}, out);
}

bool encode_cas(words w, std::string& out) {
  return w[2] == "NIL" ? as(op::cas_absent, 0, {w[1], w[3]}, out) : plain<op::cas>(w, out);
}

bool encode_flushall(words w, std::string& out) {
  const bool has_mode = w.size() == 2 && (same_word(w[1], "sync") || same_word(w[1], "async"));
  return (w.size() == 1 || has_mode) && as(op::flush_all, 0, {}, out);
}

bool encode_scan(words w, std::string& out) {
  int64_t cursor = 0, count = 10;
  if (!parse_integer(w[1], cursor) || cursor < 0 || w.size() % 2 != 0) return false;
  std::optional<std::string_view> pattern;
  std::string type;
  for (size_t i = 2; i < w.size(); i += 2) {
    if (same_word(w[i], "match"))
      pattern = w[i + 1];
    else if (same_word(w[i], "type"))
      type = lower(w[i + 1]);
    else if (!same_word(w[i], "count") || !parse_integer(w[i + 1], count) || count < 1)
      return false;
  }
  const auto at = encode_number(cursor), n = encode_number(count);
  const std::string_view args[] = {at, n, pattern.value_or("*"), type};
  encode(op::scan, 0, words(args).first(!type.empty() ? 4 : pattern ? 3 : 2), out);
  return true;
}

struct released {
  std::string_view name;
  encoder encode;
  op decoded_from = {};  // unless its flags name another command
};

constexpr released all_released[] = {
    {"set", encode_set, op::set},
    {"set", encode_set, op::put},
    {"setnx", plain<op::cas_absent>, op::cas_absent},
    {"setex", encode_setex<1000>},
    {"psetex", encode_setex<1>},
    {"getset", plain<op::getset>, op::getset},
    {"getdel", plain<op::get_del>, op::get_del},
    {"getex", encode_getex, op::get_expire},
    {"del", plain<op::del>, op::del},
    {"unlink", plain<op::del>},
    {"delifeq", plain<op::del_if>, op::del_if},
    {"expire", encode_expire<1000, false>},
    {"pexpire", encode_expire<1, false>, op::expire},
    {"expireat", encode_expire<1000, true>},
    {"pexpireat", encode_expire<1, true>},
    {"persist", plain<op::persist>, op::persist},
    {"incr", encode_increment<1>},
    {"decr", encode_increment<-1>},
    {"incrby", encode_increment<1>, op::incr_by},
    {"decrby", encode_increment<-1>},
    {"append", plain<op::append>, op::append},
    {"setrange", encode_setrange, op::set_range},
    {"mset", pairs<op::mset>, op::mset},
    {"msetnx", pairs<op::mset_absent>, op::mset_absent},
    {"cas", encode_cas, op::cas},
    {"flushall", encode_flushall, op::flush_all},
    {"flushdb", encode_flushall},
    {"get", plain<op::get>, op::get},
    {"exists", plain<op::exists>, op::exists},
    {"touch", plain<op::exists>},
    {"type", plain<op::type>, op::type},
    {"ttl", plain<op::ttl, in_seconds>},
    {"pttl", plain<op::ttl>, op::ttl},
    {"expiretime", plain<op::ttl, in_seconds | as_a_time>},
    {"pexpiretime", plain<op::ttl, as_a_time>},
    {"strlen", plain<op::strlen>, op::strlen},
    {"getrange", encode_getrange, op::get_range},
    {"substr", encode_getrange},
    {"mget", plain<op::mget>, op::mget},
    {"dbsize", plain<op::dbsize>, op::dbsize},
    {"scan", encode_scan, op::scan},
    {"time", plain<op::time>, op::time},
};

struct links {
  std::array<encoder, max_commands> encoders{};  // by command::id
  std::array<const command*, 256> commands{};    // by op
};

[[gnu::noinline]] links link_all() {
  links l;
  for (const released& r : all_released) {
    const command* c = find_command(r.name);
    l.encoders[c->id] = r.encode;
    if (r.decoded_from != op{}) l.commands[static_cast<uint8_t>(r.decoded_from)] = c;
  }
  return l;
}

const links& linked() {
  static const links all = link_all();
  return all;
}

}  // namespace

bool has_opcode(const command& c) { return linked().encoders[c.id] != nullptr; }

bool encode_as_opcode(const invocation& i, std::string& out) {
  return linked().encoders[i.what->id](i.args, out);
}

void encode_as_words(const invocation& i, std::string& out) {
  encode(i.what->writes() ? op::call : op::ask, 0, {&i.what->name, 1}, out);
  append_arguments(i.args.subspan(1), out);
}

// -- ops to words ---------------------------------------------------------------------------------

invocation decoder::decode(const entry& e) {
  constexpr size_t kept_words = 4096;
  if (words_.capacity() > kept_words) std::vector<std::string_view>().swap(words_);
  words_.clear();
  arguments args = e.args;
  if (e.what != op::call && e.what != op::ask && e.what != op::wait) {
    const command* c = from_opcode(e.what, e.flags, args);
    if (c != nullptr) words_[0] = c->name;
    return {c, words_};
  }
  if (e.what == op::wait) args.take();
  while (!args.done()) words_.push_back(args.take());
  const auto is_named = [&] { return last_ != nullptr && last_->name == words_[0]; };
  if (is_named()) return {last_, words_};
  last_ = find_command(words_[0]);
  return {is_named() ? last_ : nullptr, words_};
}

const command* decoder::from_opcode(op what, uint8_t flags, arguments args) {
  constexpr std::string_view of_ttl[] = {"pttl", "ttl", "pexpiretime", "expiretime"};
  const command* c = linked().commands[static_cast<uint8_t>(what)];
  const auto add_words = [&](int count) {
    for (; count > 0; --count) words_.push_back(args.take());
  };
  numbers_used_ = 0;
  words_.emplace_back();
  switch (what) {
    case op::set:
    case op::put:
      add_words(2);
      if (what == op::put) add_expiry(flags, args.take_number(), "keepttl", {});
      add_if((flags & only_if_absent) != 0, "nx");
      add_if((flags & only_if_present) != 0, "xx");
      add_if((flags & return_old) != 0, "get");
      add_if(!args.done(), "ifeq");
      break;
    case op::get_expire:
      add_words(1);
      add_expiry(flags, args.take_number(), {}, "persist");
      break;
    case op::expire:
      add_words(1);
      add_number(args.take_number());
      add_if((flags & only_if_lasting) != 0, "nx");
      add_if((flags & only_if_expiring) != 0, "xx");
      add_if((flags & only_if_later) != 0, "gt");
      add_if((flags & only_if_earlier) != 0, "lt");
      if ((flags & absolute) != 0) c = find_command("pexpireat");
      break;
    case op::incr_by:
    case op::set_range:
      add_words(1);
      add_number(args.take_number());
      break;
    case op::get_range:
      add_words(1);
      add_number(args.take_number());
      add_number(args.take_number());
      break;
    case op::ttl:
      c = find_command(of_ttl[flags]);
      break;
    case op::scan:
      add_number(args.take_number());
      words_.emplace_back("count");
      add_number(args.take_number());
      if (!args.done()) {
        words_.emplace_back("match");
        add_words(1);
      }
      add_if(!args.done(), "type");
      break;
    default:
      break;
  }
  while (!args.done()) words_.push_back(args.take());
  return c;
}

void decoder::add_expiry(uint8_t flags, int64_t when, std::string_view kept,
                         std::string_view never) {
  if ((flags & (keep | kv::never)) != 0) {
    const auto word = (flags & keep) != 0 ? kept : never;
    return add_if(!word.empty(), word);
  }
  words_.emplace_back((flags & absolute) != 0 ? "pxat" : "px");
  if (when == no_integer)
    words_.emplace_back("?");
  else
    add_number(when);
}

void decoder::add_if(bool condition, std::string_view word) {
  if (condition) words_.push_back(word);
}

void decoder::add_number(int64_t n) {
  char* const text = numbers_[numbers_used_++];
  words_.emplace_back(text, std::to_chars(text, text + sizeof numbers_[0], n).ptr - text);
}

}  // namespace troupe::kv
