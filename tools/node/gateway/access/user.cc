#include "tools/node/gateway/access/user.h"

#include <algorithm>

#include <absl/strings/ascii.h>
#include <absl/strings/escaping.h>
#include <openssl/crypto.h>
#include <openssl/sha.h>

#include "tools/node/kv/format/entry.h"
#include "tools/node/kv/types/glob.h"
#include "tools/node/resp/text.h"

namespace troupe::redis {
namespace {

constexpr std::string_view all_keys = "*";
constexpr size_t hash_digits = 64;
constexpr char unknown_rule[] = "unknown rule; a password begins with > and its hash with #";
constexpr char joined_rules[] = "a no-break space (U+00A0) follows the pattern; use a plain space";

std::string hash_of(std::string_view password) { return absl::BytesToHexString(sha256(password)); }

// The word after + or -, if it looks like a command or category. Anything else may be a password.
std::string quoted(std::string_view rule) {
  const auto plain = [](char c) { return absl::ascii_isalpha(c) || c == '_' || c == '|'; };
  const auto name = rule.substr(rule.starts_with("+@") || rule.starts_with("-@") ? 2 : 1);
  return std::ranges::all_of(name, plain) ? "'" + std::string(rule) + "'" : "a rule for commands";
}

// Text from a web page may have a no-break space between two rules, and the second would be lost in
// the pattern. Before other text it is taken as it is, since a key or a channel may have one.
bool runs_into_next_rule(std::string_view pattern) {
  constexpr std::string_view space = "\u00a0";
  for (size_t at = pattern.find(space); at != std::string_view::npos;) {
    pattern.remove_prefix(at + space.size());
    at = pattern.find(space);
    const auto next = pattern.substr(0, at);
    if (next.empty() || user(std::string()).apply(next) != unknown_rule) return true;
  }
  return false;
}

}  // namespace

std::string sha256(std::string_view bytes) {
  std::string digest(SHA256_DIGEST_LENGTH, '\0');
  SHA256(reinterpret_cast<const unsigned char*>(bytes.data()), bytes.size(),
         reinterpret_cast<unsigned char*>(digest.data()));
  return digest;
}

std::string user::apply(std::string_view rule) {
  switch (rule[0]) {
    case '>':
      if (rule.size() == 1) return "there is no password after >";
      return add_hash(hash_of(rule.substr(1)));
    case '#':
      return add_hash(rule.substr(1));
    case '<':
    case '!':
      return "< and ! take passwords away, but each line begins without any";
    case '~':
    case '%':
      return add_pattern(rule);
    case '+':
    case '-':
      return change_commands(rule);
    case '&':
      return add_channels(rule.substr(1));
    case '(':
      return "selectors in parentheses are not supported";
    default:
      if (same_word(rule.substr(0, 3), "db=") || same_word(rule, "resetdbs"))
        return "a user cannot be limited to some databases";
      return apply_word(rule) ? "" : unknown_rule;
  }
}

bool user::apply_word(std::string_view rule) {
  const auto is = [rule](std::string_view word) { return same_word(rule, word); };
  if (is("on") || is("off")) {
    on_ = is("on");
  } else if (is("nopass") || is("resetpass")) {
    nopass_ = is("nopass");
    hashes_.clear();
  } else if (is("allkeys")) {
    patterns_ = {{std::string(all_keys), true, true}};
  } else if (is("resetkeys")) {
    patterns_.clear();
  } else if (is("allchannels")) {
    add_channels("*");
  } else if (is("resetchannels")) {
    channels_.clear();
  } else if (is("allcommands") || is("nocommands")) {
    set_commands(is("allcommands"));
  } else if (is("reset")) {
    *this = user(std::move(name_));
  } else {
    // Redis or Valkey write these. There are no selectors here, RESTORE always checks its payload,
    // and every user has all databases.
    return is("clearselectors") || is("sanitize-payload") || is("skip-sanitize-payload") ||
           is("alldbs");
  }
  return true;
}

std::string user::add_hash(std::string_view hex) {
  if (hex.size() != hash_digits || !std::ranges::all_of(hex, absl::ascii_isxdigit))
    return "# must be followed by the SHA-256 of a password, 64 hexadecimal digits, or by a space "
           "and a comment";
  nopass_ = false;
  std::string hash = lower(hex);
  if (std::ranges::find(hashes_, hash) == hashes_.end()) hashes_.push_back(std::move(hash));
  return {};
}

std::string user::add_pattern(std::string_view rule) {
  const size_t tilde = rule.find('~');
  const std::string access = lower(rule.substr(0, tilde));
  const bool both = access.empty() || access == "%rw" || access == "%wr";
  if (tilde == std::string_view::npos || (!both && access != "%r" && access != "%w"))
    return "the ~ of a key pattern must follow %R, %W, %RW or nothing";
  const auto keys = rule.substr(tilde + 1);
  if (keys.empty()) return "there is no key pattern after ~";
  if (keys.size() > kv::max_pattern_bytes) return "a key pattern is longer than 1024 bytes";
  if (runs_into_next_rule(keys)) return joined_rules;
  const bool read = both || access == "%r";
  const bool write = both || access == "%w";
  if (may_use_all_keys())
    return keys == all_keys ? "" : "a key pattern has no effect after ~* or allkeys";
  auto at = std::ranges::find(patterns_, keys, &pattern::keys);
  if (at == patterns_.end()) at = patterns_.insert(at, {std::string(keys), false, false});
  at->read |= read;
  at->write |= write;
  if (may_use_all_keys()) patterns_ = {{std::string(all_keys), true, true}};
  return {};
}

std::string user::add_channels(std::string_view pattern) {
  if (pattern.empty()) return "there is no channel pattern after &";
  if (pattern.size() > kv::max_pattern_bytes) return "a channel pattern is longer than 1024 bytes";
  if (runs_into_next_rule(pattern)) return joined_rules;
  if (pattern == "*") channels_.clear();
  if (!may_use_channels(pattern)) channels_.emplace_back(pattern);
  return {};
}

// The pattern for all keys is then the only one.
bool user::may_use_all_keys() const {
  return std::ranges::any_of(
      patterns_, [](const pattern& p) { return p.keys == all_keys && p.read && p.write; });
}

std::string user::change_commands(std::string_view rule) {
  const bool allow = rule[0] == '+';
  const std::string name = lower(rule.substr(1));
  if (name == "@all") {
    set_commands(allow);
    return std::string();
  }
  const size_t none = std::size(kv::categories);
  size_t category = none;
  if (name.starts_with('@')) {
    category = std::ranges::find(kv::categories, name.substr(1)) - std::begin(kv::categories);
    if (category == none && !is_newer_category(name.substr(1)))
      return quoted(rule) + " names no category of commands";
  } else if (!is_redis_command(name)) {
    return quoted(rule) + " names no command";
  }
  for (const permission& p : kv::all_commands()) {
    const bool meant = category < none ? (p.categories >> category & 1) != 0
                                       : p.name == name || p.name.starts_with(name + '|');
    if (meant) allowed_[p.id] = allow;
  }
  command_rules_ += (allow ? " +" : " -") + name;
  return {};
}

void user::set_commands(bool all) {
  if (all)
    allowed_.set();
  else
    allowed_.reset();
  command_rules_ = all ? "+@all" : "-@all";
}

bool user::accepts(std::string_view password) const {
  const std::string hash = hash_of(password);
  bool found = nopass_;
  for (const std::string& known : hashes_)
    found |= CRYPTO_memcmp(known.data(), hash.data(), hash.size()) == 0;
  return found && on_;
}

bool user::logs_in_like(const user& other) const {
  return on_ == other.on_ && nopass_ == other.nopass_ && hashes_ == other.hashes_;
}

bool user::may_use(std::string_view key, key_use use) const {
  const bool reads = use == key_use::read || use == key_use::read_and_write;
  const bool writes = use == key_use::write || use == key_use::read_and_write;
  // One pattern has to give all that the command needs, as in Redis.
  return std::ranges::any_of(patterns_, [&](const pattern& p) {
    if ((reads && !p.read) || (writes && !p.write)) return false;
    // A key that is too long does not exist, and is not worth matching.
    return p.keys == all_keys || (key.size() <= kv::max_key_bytes && kv::glob_match(p.keys, key));
  });
}

// A final star takes whatever follows the prefix, unless it is escaped or inside a class.
bool user::may_read_prefix(std::string_view prefix) const {
  return std::ranges::any_of(patterns_, [&](const pattern& p) {
    return p.read && p.keys.ends_with('*') && p.keys.find_first_of("[\\") == std::string::npos &&
           kv::glob_match(p.keys, prefix.substr(0, kv::max_key_bytes));
  });
}

bool user::may_use_channel(std::string_view channel) const {
  return std::ranges::any_of(channels_, [&](const std::string& p) {
    return p == "*" || (channel.size() <= kv::max_key_bytes && kv::glob_match(p, channel));
  });
}

bool user::may_use_channels(std::string_view pattern) const {
  return std::ranges::any_of(channels_, [&](const auto& p) { return p == "*" || p == pattern; });
}

std::string user::channel_rules() const {
  std::string text;
  for (const std::string& p : channels_) text += (text.empty() ? "&" : " &") + p;
  return text;
}

std::string user::rules() const {
  std::string text;
  for (const auto& some : {key_rules(), channel_rules()}) text += some.empty() ? "" : some + " ";
  return text + command_rules_;
}

std::string user::key_rules() const {
  std::string text;
  for (const pattern& p : patterns_) {
    const std::string_view access = p.read && p.write ? "~" : p.read ? "%R~" : "%W~";
    text += text.empty() ? "" : " ";
    text += access;
    text += p.keys;
  }
  return text;
}

std::string user::line() const {
  std::string text = "user " + name_ + (on_ ? " on" : " off") + (nopass_ ? " nopass" : "");
  for (const std::string& hash : hashes_) text += " #" + hash;
  return text + " " + rules();
}

}  // namespace troupe::redis
