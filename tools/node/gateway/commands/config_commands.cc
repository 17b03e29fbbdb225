// CONFIG and SLOWLOG. Both are about this node, and a restart forgets what they have changed.
#include <algorithm>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "tools/node/gateway/commands/local_commands.h"
#include "tools/node/kv/engine/notifications.h"
#include "tools/node/kv/types/glob.h"

namespace troupe::redis {
namespace {

struct setting {
  using change = std::function<void()>;

  std::string_view name;
  std::string value;
  // What would set it to this value, or nothing if that is wrong. Empty: it is fixed.
  std::function<change(std::string_view)> read = {};
};

template <class Number>
setting number(std::string_view name, Number& now, int64_t least, int64_t most) {
  return {name, std::to_string(static_cast<int64_t>(now)),
          [&now, least, most](std::string_view text) -> setting::change {
            int64_t n = 0;
            if (!kv::parse_integer(text, n) || n < least || n > most) return nullptr;
            return [&now, n] { now = n; };
          }};
}

setting notifications_of(kv::message_feed& feed) {
  return {"notify-keyspace-events", kv::text_of_notifications(feed.notifications),
          [&feed](std::string_view text) -> setting::change {
            const auto bits = kv::parse_notifications(text);
            if (!bits) return nullptr;
            return [&feed, n = *bits] { feed.notifications = n; };
          }};
}

// redis-benchmark and monitors ask for the fixed ones.
std::vector<setting> settings_of(const client& who) {
  const auto limits = who.memory != nullptr ? who.memory->get().limits : kv::node_limits();
  commons& shared = *who.shared;
  std::vector<setting> all{
      {"save", ""},
      {"appendonly", "yes"},
      {"databases", std::to_string(kv::database_count)},
      {"maxmemory", std::to_string(limits.maxmemory)},
      {"maxmemory-policy", std::string(kv::eviction_names[static_cast<size_t>(limits.policy)])},
      {"timeout", "0"},
      number("maxclients", shared.max_clients, 1, static_cast<int64_t>(shared.possible_clients))};
  if (shared.machine.feed) all.push_back(notifications_of(*shared.machine.feed));
  if (const auto& log = shared.machine.slow) {
    all.push_back(number("slowlog-log-slower-than", log->threshold, -1, INT64_MAX));
    all.push_back(number("slowlog-max-len", log->length, 0, kv::slow_log::longest));
  }
  return all;
}

void get_settings(gateway_call& c) {
  std::string found;
  uint64_t pairs = 0;
  for (const setting& s : settings_of(c.who)) {
    const auto names_it = [&](std::string_view word) {
      return word.size() <= kv::max_pattern_bytes && kv::glob_match(lower(word), s.name);
    };
    if (std::ranges::none_of(c.args.subspan(2), names_it)) continue;
    append_bulk(found, s.name);
    append_bulk(found, s.value);
    ++pairs;
  }
  append_map(c.who, pairs, c.out.bytes);
  c.out.bytes += found;
}

// All of them or none.
void set_settings(gateway_call& c) {
  if (c.args.size() % 2 != 0) return set_error(kv::syntax_error, c.out);
  const auto all = settings_of(c.who);
  std::vector<setting::change> changes;
  for (size_t i = 2; i < c.args.size(); i += 2) {
    const auto name = shown(c.args[i]);
    const auto s = std::ranges::find(all, lower(name), &setting::name);
    if (s == all.end())
      return set_error("ERR Unknown option or number of arguments for CONFIG SET - '" + name + "'",
                       c.out);
    if (!changes.emplace_back(s->read ? s->read(c.args[i + 1]) : nullptr))
      return set_error("ERR CONFIG SET failed (possibly related to argument '" + name + "') - " +
                           (s->read ? "invalid value" : "can't set immutable config"),
                       c.out);
  }
  for (const auto& change : changes) change();
  c.out.bytes += resp::ok_reply;
}

// The machine does not know the client, so its address and name are empty.
void append_record(const kv::slow_log::record& r, std::string& out) {
  append_array(out, 6);
  for (const int64_t n : {r.id, r.date, r.microseconds}) append_integer(out, n);
  resp::append_strings(out, r.words);
  append_bulk(out, "");
  append_bulk(out, "");
}

void on_slowlog(gateway_call& c) {
  const auto& log = c.who.shared->machine.slow;
  if (!log) return set_error("ERR this node keeps no slow log", c.out);
  if (same_word(c.args[1], "reset")) {
    log->reset();
    c.out.bytes += resp::ok_reply;
    return;
  }
  auto records = log->records();
  if (same_word(c.args[1], "len")) return append_integer(c.out.bytes, std::ssize(records));
  if (!same_word(c.args[1], "get") || c.args.size() > 3) return on_unknown_subcommand(c);
  int64_t count = 10;
  if (c.args.size() == 3 && (!kv::parse_integer(c.args[2], count) || count < -1))
    return set_error("ERR count should be greater than or equal to -1", c.out);
  records.resize(std::min(records.size(), static_cast<size_t>(count)));
  append_array(c.out.bytes, records.size());
  for (const auto& r : records) append_record(r, c.out.bytes);
}

constexpr kv::command table[] = {
    {{"config", -2, slow}, on_unknown_subcommand},
    {{"config|get", -3, for_admins}, get_settings},
    {{"config|set", -4, for_admins}, set_settings},
    {{"config|resetstat", 2, for_admins}, ask_node<admin_request::reset_stats>},
    {{"slowlog", -2, slow}, on_slowlog},
    {{"slowlog|get", -2, for_admins}, on_slowlog},
    {{"slowlog|len", 2, for_admins}, on_slowlog},
    {{"slowlog|reset", 2, for_admins}, on_slowlog},
};
const kv::registration of_settings{table};

}  // namespace
}  // namespace troupe::redis
