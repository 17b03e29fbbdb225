// The commands that list fields behind FIELDS and a count: HEXPIRE and its kin, HGETEX, HSETEX and
// HGETDEL. Words, replies and errors are those of Redis 8.
#include <algorithm>
#include <array>
#include <initializer_list>
#include <optional>
#include <string>

#include "tools/node/kv/commands/hash_access.h"

namespace troupe::kv {
namespace {

// What a reply says of one field, if not a time.
enum field_code : int64_t {
  no_field = -2,
  no_deadline = -1,
  condition_not_met = 0,
  deadline_changed = 1,
  field_deleted = 2,
};

// -- words ----------------------------------------------------------------------------------------

// FIELDS count field…, as the rest of the words. Nothing: the reply is an error.
std::optional<words> read_fields(call& c) {
  const auto refuse = [&](std::string_view why) {
    c.reply.error(why);
    return std::nullopt;
  };
  int64_t count = 0;
  if (!c.is(2, "fields"))
    return refuse("ERR Mandatory argument FIELDS is missing or not at the right position");
  if (!c.read(3, count, "ERR Number of fields must be a positive integer", 1)) return std::nullopt;
  if (static_cast<size_t>(count) != c.size() - 4)
    return refuse("ERR The `numfields` parameter must match the number of arguments");
  return c.all().subspan(4);
}

// Options that exclude each other.
struct choice {
  std::array<std::string_view, 5> options;
  std::string_view conflict;
  size_t at = 0;  // the position of the one that was given; 0: none
};

// The words of a command whose options and FIELDS come in any order.
struct field_syntax {
  size_t first = 2;
  size_t words_per_field = 1;
  std::string_view wrong_count = "ERR invalid number of fields";
};

bool is_one_of(const call& c, size_t i, std::initializer_list<std::string_view> options) {
  return std::ranges::any_of(options, [&](auto option) { return c.is(i, option); });
}

bool takes_time(const call& c, size_t i) { return is_one_of(c, i, {"ex", "px", "exat", "pxat"}); }

// Returns the words behind the count. Nothing: the reply is an error.
std::optional<words> read_options_and_fields(call& c, field_syntax syntax,
                                             std::initializer_list<choice*> choices) {
  const auto refuse = [&](std::string_view why) {
    c.reply.error(why);
    return std::nullopt;
  };
  std::optional<words> fields;
  for (size_t i = syntax.first; i < c.size(); ++i) {
    const auto is_named = [&](std::string_view option) {
      return !option.empty() && c.is(i, option);
    };
    const auto* named = std::ranges::find_if(
        choices, [&](const choice* one) { return std::ranges::any_of(one->options, is_named); });
    if (named != choices.end()) {
      if ((*named)->at != 0) return refuse((*named)->conflict);
      (*named)->at = i;
      if (takes_time(c, i) && ++i == c.size()) return refuse("ERR missing expire time");
      continue;
    }
    if (!c.is(i, "fields"))
      return refuse("ERR unknown argument: " + std::string(c[i].substr(0, 128)));
    if (fields) return refuse("ERR FIELDS keyword specified multiple times");
    int64_t count = 0;
    if (++i < c.size() && !c.read(i, count, syntax.wrong_count, 1)) return std::nullopt;
    if (count == 0 || static_cast<size_t>(count) > (c.size() - i - 1) / syntax.words_per_field)
      return refuse("ERR wrong number of arguments");
    fields = c.all().subspan(i + 1, static_cast<size_t>(count) * syntax.words_per_field);
    i += fields->size();
  }
  if (!fields) c.reply.error("ERR missing FIELDS argument");
  return fields;
}

// Word `i` counts units of so many milliseconds. Nothing: the reply is an error.
std::optional<log_time> read_deadline(call& c, size_t i, int64_t unit, bool is_date) {
  int64_t n = 0;
  if (!c.read(i, n)) return std::nullopt;
  if (n < 0) {
    c.reply.error("ERR invalid expire time, must be >= 0");
    return std::nullopt;
  }
  const auto from = static_cast<int64_t>(is_date ? 0 : c.date_of(c.data().time()));
  if (n <= (max_field_date - from) / unit)
    return is_date ? c.time_of_date(n * unit) : c.data().time() + static_cast<uint64_t>(n * unit);
  c.reply.error("ERR invalid expire time in '" + std::string(c.name()) + "' command");
  return std::nullopt;
}

// The same for EX and its kin; 0 for any other option, or none.
std::optional<log_time> read_deadline(call& c, const choice& expiry) {
  const size_t i = expiry.at;
  if (i == 0 || !takes_time(c, i)) return log_time();
  return read_deadline(c, i + 1, is_one_of(c, i, {"ex", "exat"}) ? 1000 : 1,
                       is_one_of(c, i, {"exat", "pxat"}));
}

// -- changes --------------------------------------------------------------------------------------

// Gives a field that is there a deadline, or with 0 takes it away, and notes the event.
field_code change_deadline(call& c, hash& fields, std::string_view field, log_time deadline) {
  if (!deadline && !fields.deadline_of(field)) return no_deadline;
  const bool deletes = deadline && deadline <= c.data().time();
  if (deletes)
    fields.erase(field);
  else
    fields.set_deadline(field, deadline);
  const std::string_view event = deletes ? "hdel" : deadline ? "hexpire" : "hpersist";
  if (c.events.empty() || c.events.back() != event) c.events.push_back(event);
  return deletes ? field_deleted : deadline_changed;
}

// Each change has an event.
void keep_if_changed(call& c, const hash& fields) {
  if (!c.events.empty()) keep_hash(c, fields);
}

// These two return false if the reply would be too long for a write. It is an error then.
bool may_return_codes(call& c, words names) {
  return c.reply.may_return((names.size() + 2) * std::string_view(":-2\r\n").size());
}

bool may_return_values(call& c, const hash& fields, words names) {
  constexpr size_t framing = 16;
  size_t bytes = framing;
  for (const auto name : names) bytes += framing + fields.find(name).value_or("").size();
  return c.reply.may_return(bytes);
}

// -- commands -------------------------------------------------------------------------------------

// A field that does not expire counts as the latest.
bool is_met(const call& c, const choice& condition, log_time old, log_time deadline) {
  if (condition.at == 0) return true;
  if (c.is(condition.at, "nx")) return !old;
  if (c.is(condition.at, "xx")) return static_cast<bool>(old);
  return c.is(condition.at, "gt") ? old && deadline > old : !old || deadline < old;
}

// HEXPIRE key time [NX | XX | GT | LT] FIELDS count field…
template <int64_t Unit, bool IsDate>
void hexpire(call& c) {
  auto fields = open_hash(c);
  const auto deadline = fields ? read_deadline(c, 2, Unit, IsDate) : std::nullopt;
  if (!deadline) return;
  choice condition{{"nx", "xx", "gt", "lt"}, "ERR Multiple condition flags specified"};
  const auto names = read_options_and_fields(
      c, {.first = 3, .wrong_count = "ERR Parameter `numFields` should be greater than 0"},
      {&condition});
  if (!names || !may_return_codes(c, *names)) return;
  c.reply.begin(group::array, names->size());
  for (const auto name : *names)
    c.reply.integer(!fields->contains(name) ? no_field
                    : !is_met(c, condition, fields->deadline_of(name), *deadline)
                        ? condition_not_met
                        : change_deadline(c, *fields, name, *deadline));
  keep_if_changed(c, *fields);
}

void hpersist(call& c) {
  auto fields = open_hash(c);
  const auto names = fields ? read_fields(c) : std::nullopt;
  if (!names || !may_return_codes(c, *names)) return;
  c.reply.begin(group::array, names->size());
  for (const auto name : *names)
    c.reply.integer(fields->contains(name) ? change_deadline(c, *fields, name, {}) : no_field);
  keep_if_changed(c, *fields);
}

// Unlike TTL, it rounds up.
template <int64_t Unit, bool IsDate>
void httl(call& c) {
  const auto fields = open_hash(c);
  const auto names = fields ? read_fields(c) : std::nullopt;
  if (!names) return;
  const log_time now = std::max(c.data().time(), c.ctx.clock);
  c.reply.begin(group::array, names->size());
  for (const auto name : *names) {
    const log_time end = fields->deadline_of(name);
    const uint64_t ms = IsDate ? c.date_of(end) : end.value - std::min(now, end).value;
    const auto time = static_cast<int64_t>((ms + Unit - 1) / Unit);
    c.reply.integer(!fields->contains(name) ? no_field : end ? time : no_deadline);
  }
}

// HGETEX key [EX n | PX n | EXAT n | PXAT n | PERSIST] FIELDS count field…
void hgetex(call& c) {
  auto fields = open_hash(c);
  choice expiry{{"ex", "px", "exat", "pxat", "persist"},
                "ERR Only one of EX, PX, EXAT, PXAT or PERSIST arguments can be specified"};
  const auto names = fields ? read_options_and_fields(c, {}, {&expiry}) : std::nullopt;
  const auto deadline = names ? read_deadline(c, expiry) : std::nullopt;
  if (!deadline || !may_return_values(c, *fields, *names)) return;
  c.reply.begin(group::array, names->size());
  for (const auto name : *names) {
    const auto value = fields->find(name);
    show(c, value);
    if (value && expiry.at != 0) change_deadline(c, *fields, name, *deadline);
  }
  keep_if_changed(c, *fields);
}

// HSETEX key [FNX | FXX] [EX n | PX n | EXAT n | PXAT n | KEEPTTL] FIELDS count (field value)…
void hsetex(call& c) {
  auto fields = open_hash(c);
  choice only{{"fnx", "fxx"}, "ERR Only one of FXX or FNX arguments can be specified"};
  choice expiry{{"ex", "px", "exat", "pxat", "keepttl"},
                "ERR Only one of EX, PX, EXAT, PXAT or KEEPTTL arguments can be specified"};
  const auto pairs =
      fields ? read_options_and_fields(c, {.words_per_field = 2}, {&only, &expiry}) : std::nullopt;
  const auto deadline = pairs ? read_deadline(c, expiry) : std::nullopt;
  if (!deadline) return;
  for (size_t i = 0; i < pairs->size(); i += 2) {
    if (!c.is_name((*pairs)[i])) return;
    if (only.at != 0 && fields->contains((*pairs)[i]) != c.is(only.at, "fxx"))
      return c.reply.integer(0);
  }
  c.events.emplace_back("hset");
  for (size_t i = 0; i < pairs->size(); i += 2) {
    const auto name = (*pairs)[i], value = (*pairs)[i + 1];
    if (expiry.at != 0)
      fields->update(name, value);
    else
      fields->put(name, value);
    if (*deadline) change_deadline(c, *fields, name, *deadline);
  }
  keep_hash(c, *fields);
  c.reply.integer(1);
}

void hgetdel(call& c) {
  auto fields = open_hash(c);
  const auto names = fields ? read_fields(c) : std::nullopt;
  if (!names || !may_return_values(c, *fields, *names)) return;
  c.reply.begin(group::array, names->size());
  for (const auto name : *names) {
    const auto value = fields->find(name);
    show(c, value);
    if (value) {
      fields->erase(name);
      c.events = {"hdel"};
    }
  }
  keep_if_changed(c, *fields);
}

constexpr uint32_t reads = in("hash") | in("read") | in("fast");
constexpr uint32_t writes = in("hash") | in("write") | in("fast");
// As in Redis, a full store takes deadlines, since they free it.
constexpr traits changes{.since = 2, .returns_values = true, .frees = true};
constexpr traits changes_by_date{
    .since = 2, .returns_values = true, .frees = true, .uses_dates = true};
constexpr traits tells_time{.since = 2}, with_date{.since = 2, .uses_dates = true};

constexpr command table[] = {
    {{"hexpire", -6, writes, one_key, key_use::write}, hexpire<1000, false>, changes},
    {{"hpexpire", -6, writes, one_key, key_use::write}, hexpire<1, false>, changes},
    {{"hexpireat", -6, writes, one_key, key_use::write}, hexpire<1000, true>, changes_by_date},
    {{"hpexpireat", -6, writes, one_key, key_use::write}, hexpire<1, true>, changes_by_date},
    {{"hpersist", -5, writes, one_key, key_use::write}, hpersist, changes},
    {{"httl", -5, reads, one_key, key_use::read}, httl<1000, false>, tells_time},
    {{"hpttl", -5, reads, one_key, key_use::read}, httl<1, false>, tells_time},
    {{"hexpiretime", -5, reads, one_key, key_use::read}, httl<1000, true>, with_date},
    {{"hpexpiretime", -5, reads, one_key, key_use::read}, httl<1, true>, with_date},
    {{"hgetex", -5, writes, one_key, key_use::read_and_write}, hgetex, changes_by_date},
    {{"hsetex", -6, writes, one_key, key_use::write}, hsetex, with_date},
    {{"hgetdel", -5, writes, one_key, key_use::read_and_write}, hgetdel, changes},
};
const registration of_hash_expiry{table};

}  // namespace
}  // namespace troupe::kv
