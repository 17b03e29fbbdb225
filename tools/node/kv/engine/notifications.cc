#include "tools/node/kv/engine/notifications.h"

#include <algorithm>

#include "tools/node/resp/text.h"

namespace troupe::kv {
namespace {

constexpr std::string_view letters_in_order = "g$lshzxetdKE";
constexpr uint32_t all_classes = (1 << 10) - 1;  // `A`

uint32_t bit_of(char letter) { return 1U << letters_in_order.find(letter); }

// Other commands have an event of their name; an empty one is none, or is in call::events. Of two
// events, the second is of the key that gets what the first gives.
struct renamed_event {
  std::string_view command, event, second = {};
};
constexpr renamed_event renamed_events[] = {
    {"setnx", "set"},
    {"setex", "set"},
    {"psetex", "set"},
    {"getset", "set"},
    {"mset", "set"},
    {"msetnx", "set"},
    {"cas", "set"},
    {"bitop", "set"},
    {"incr", "incrby"},
    {"decr", "incrby"},
    {"decrby", "incrby"},
    {"bitfield", "setbit"},
    {"pfmerge", "pfadd"},
    {"hmset", "hset"},
    {"hsetnx", "hset"},
    {"hexpire", ""},
    {"hpexpire", ""},
    {"hexpireat", ""},
    {"hpexpireat", ""},
    {"hgetex", ""},
    {"hsetex", ""},
    {"hgetdel", ""},
    {"hpersist", ""},
    {"lpushx", "lpush"},
    {"rpushx", "rpush"},
    {"blpop", "lpop"},
    {"brpop", "rpop"},
    {"rpoplpush", "rpop", "lpush"},
    {"brpoplpush", "rpop", "lpush"},
    {"sort", "sortstore"},
    {"smove", "srem", "sadd"},
    {"zincrby", "zincr"},
    {"bzpopmin", "zpopmin"},
    {"bzpopmax", "zpopmax"},
    {"geoadd", "zadd"},
    {"georadius", "georadiusstore"},
    {"georadiusbymember", "georadiusstore"},
    {"rename", "rename_from", "rename_to"},
    {"renamenx", "rename_from", "rename_to"},
    {"copy", "copy_to"},
    {"move", "move_from", "move_to"},
    {"xreadgroup", ""},
    {"xack", ""},
    {"xclaim", ""},
    {"xautoclaim", ""},
};

char class_of(const command& c) {
  if (c.name == "sort" || c.is_in(in("list"))) return 'l';
  if (c.is_in(in("string") | in("bitmap") | in("hyperloglog"))) return '$';
  if (c.is_in(in("sortedset") | in("geo"))) return 'z';
  return c.is_in(in("set")) ? 's' : c.is_in(in("hash")) ? 'h' : c.is_in(in("stream")) ? 't' : 'g';
}

bool has_option(words options, std::string_view option) {
  return std::ranges::any_of(options, [&](auto word) { return same_word(word, option); });
}

std::string event_of(const invocation& i, bool second) {
  const auto name = i.what->name;
  const auto side = [](std::string_view word) { return std::string(1, lower(word[0])); };
  if (name == "lmove" || name == "blmove")
    return second ? side(i.args[4]) + "push" : side(i.args[3]) + "pop";
  if (name.ends_with("mpop")) {
    int64_t keys = 0;
    parse_integer(i.args[i.what->keys.counted], keys);
    const auto end = i.args[i.what->keys.counted + 1 + keys];
    return name.ends_with("lmpop") ? side(end) + "pop" : "zpop" + lower(end);
  }
  if (name == "xgroup") return "xgroup-" + lower(i.args[1]);
  if (name == "zadd" && has_option(i.args.subspan(2, 2), "incr")) return "zincr";
  const auto* renamed = std::ranges::find(renamed_events, name, &renamed_event::command);
  if (renamed == std::end(renamed_events)) return std::string(name);
  return std::string(second && !renamed->second.empty() ? renamed->second : renamed->event);
}

bool sets_expiry(const invocation& i) {
  return i.what->name.ends_with("setex") ||
         (i.what->name == "set" && !has_option(i.args.subspan(3), "keepttl"));
}

bool is_configured(const context& c, char letter) {
  return (c.notifications & bit_of(letter)) != 0;
}

// One command may have several events for a key.
void invalidate(context& c, log_index at, std::string_view key) {
  auto& all = c.invalidated;
  if (all.empty() || all.back().at != at || all.back().key != key)
    all.push_back({at, std::string(key)});
}

}  // namespace

std::optional<uint32_t> parse_notifications(std::string_view letters) {
  uint32_t bits = 0;
  for (const char letter : letters) {
    if (letter != 'A' && letters_in_order.find(letter) == std::string_view::npos)
      return std::nullopt;
    bits |= letter == 'A' ? all_classes : bit_of(letter);
  }
  return bits;
}

std::string text_of_notifications(uint32_t bits) {
  const bool all = (bits & all_classes) == all_classes;
  std::string text = all ? "A" : "";
  for (const char letter : letters_in_order)
    if ((bits & bit_of(letter) & ~(all ? all_classes : 0)) != 0) text += letter;
  return text;
}

bool notifies(const context& c, char letter) {
  return (c.notifications & (bit_of(letter) | invalidates_keys)) != 0;
}

void notify(context& c, char letter, std::string_view event, uint8_t db, std::string_view key) {
  if ((c.notifications & invalidates_keys) != 0)
    invalidate(c, event.ends_with("expired") || event == "evicted" ? log_index() : c.index, key);
  if (!is_configured(c, letter) || event.empty()) return;
  const auto add = [&](const char* space, std::string_view name, std::string_view payload) {
    c.published.push_back({c.index, topic_kind::channel,
                           space + std::to_string(db) + "__:" + std::string(name),
                           std::string(payload)});
  };
  if (is_configured(c, 'K')) add("__keyspace@", key, event);
  if (is_configured(c, 'E')) add("__keyevent@", event, key);
}

void notify_changes(context& c, const invocation& i, std::span<const std::string_view> own,
                    std::span<const key_change> changes) {
  using kind = key_change::kind;
  const auto name = i.what->name;
  const bool moves = name.starts_with("rename") || name == "move";
  const bool rotates = (name.ends_with("lmove") || name.ends_with("lpush")) &&
                       i.what->keys.last == 2 && i.args[1] == i.args[2];
  for (const auto& [key, db, what] : changes)
    if (what == kind::expired) notify(c, 'x', "expired", db, key);
  for (const auto event : own) notify(c, class_of(*i.what), event, c.db, i.args[1]);
  for (const auto& [key, db, what] : changes) {
    if (what == kind::expired) continue;
    const auto tell = [&, &key = key, db = db](char letter, std::string_view event) {
      notify(c, letter, event, db, key);
    };
    if (what == kind::expires || what == kind::persists) {
      tell('g', name == "restore" ? name : what == kind::expires ? "expire" : "persist");
      continue;
    }
    if (rotates) tell('l', event_of(i, /*second=*/true));
    if (what != kind::removed || moves || name.starts_with("zremrange"))
      tell(class_of(*i.what), event_of(i, key != i.args[1] || db != c.db));
    if (what == kind::emptied || (what == kind::removed && !moves)) tell('g', "del");
    if (what == kind::written_to_expire && sets_expiry(i)) tell('g', "expire");
  }
}

// Version 0 has no events at all.
void invalidate_without_events(context& c, const invocation& i) {
  if ((c.notifications & invalidates_keys) == 0) return;
  if (i.what->name.starts_with("flush") || i.what->name == "swapdb")
    c.invalidated.push_back({c.index, std::nullopt});
  else if (c.version < version_1)
    each_key(*i.what, i.args, [&](size_t at, key_use) {
      invalidate(c, c.index, i.args[at]);
      return true;
    });
}

}  // namespace troupe::kv
