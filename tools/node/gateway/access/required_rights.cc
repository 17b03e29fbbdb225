#include "tools/node/gateway/access/required_rights.h"

#include <algorithm>

#include "tools/node/kv/engine/channels.h"
#include "tools/node/kv/format/entry.h"
#include "tools/node/resp/text.h"

namespace troupe::redis {
namespace {

// In place of a key_use: any key with this prefix may be read.
constexpr char reads_prefix = '*';
// The same for a channel, and for a pattern of channels.
constexpr char uses_channel = 'c', uses_channels = 'p';

// BITFIELD with nothing but GET and OVERFLOW.
bool only_gets(words options) {
  while (!options.empty()) {
    const bool gets = same_word(options[0], "get");
    const size_t length = gets ? 3 : 2;
    if ((!gets && !same_word(options[0], "overflow")) || options.size() < length) return false;
    options = options.subspan(length);
  }
  return true;
}

// The reply to SET with IFEQ tells whether a guess of the value was right.
bool reads_old_value(std::string_view option) {
  return same_word(option, "get") || same_word(option, "ifeq");
}

// What some commands do with their key depends on their options, as in Redis.
key_use use_of(const permission& p, key_use use, words command) {
  if (p.name == "set" && command.size() > 3 &&
      std::ranges::any_of(command.subspan(3), reads_old_value))
    return key_use::read_and_write;
  if (p.name == "bitfield" && only_gets(command.subspan(2))) return key_use::read;
  return use;
}

}  // namespace

void required_rights::add(const permission& p, words command) {
  commands_.set(p.id);
  kv::each_key(p, command, [&](size_t at, key_use use) {
    add_key(command[at], use_of(p, use, command));
    return true;
  });
  if (p.name == "sort" || p.name == "sort_ro") add_sort_patterns(command);
  // They show the data of all keys.
  if (p.name == "sync" || p.name == "monitor" || p.name == "slowlog|get") append(reads_prefix, {});
  if (p.is_in(kv::in("pubsub"))) add_channels(p, command);
}

void required_rights::add_channels(const permission& p, words command) {
  if (p.name.ends_with("publish"))
    return command.size() > 1 ? append(uses_channel, command[1]) : void();
  if (!p.name.ends_with("subscribe") || p.name.ends_with("unsubscribe")) return;
  for (const auto name : command.subspan(1))
    append(p.name == "psubscribe" ? uses_channels : uses_channel, name);
}

void required_rights::add_topic(std::string_view topic) {
  append(kv::topic_kind(topic[0]) == kv::topic_kind::pattern ? uses_channels : uses_channel,
         topic.substr(1));
}

// The elements replace the first star of a pattern, and the user may have chosen them.
void required_rights::add_sort_patterns(words command) {
  for (size_t i = 2; i + 1 < command.size(); ++i) {
    if (!same_word(command[i], "by") && !same_word(command[i], "get")) continue;
    if (const size_t star = command[i + 1].find('*'); star != std::string_view::npos)
      append(reads_prefix, command[i + 1].substr(0, star));
  }
}

void required_rights::add_key(std::string_view key, key_use use) {
  append(static_cast<char>(use), key);
}

void required_rights::append(char use, std::string_view key) {
  const std::string_view pair[] = {{&use, 1}, key};
  kv::append_arguments(pair, keys_);
}

void required_rights::add(const required_rights& more) {
  commands_ |= more.commands_;
  keys_ += more.keys_;
}

bool required_rights::held_by(const user& who) const {
  for (kv::arguments rest(keys_); !rest.done();) {
    const char use = rest.take().front();
    const auto key = rest.take();
    const bool held = use == reads_prefix    ? who.may_read_prefix(key)
                      : use == uses_channel  ? who.may_use_channel(key)
                      : use == uses_channels ? who.may_use_channels(key)
                                             : who.may_use(key, static_cast<key_use>(use));
    if (!held) return false;
  }
  return who.may_run_all(commands_);
}

}  // namespace troupe::redis
