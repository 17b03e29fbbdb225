// One user of an ACL file: how they log in, and what they may do.
#pragma once

#include <bitset>
#include <string>
#include <string_view>
#include <vector>

#include "tools/node/gateway/access/permissions.h"

namespace troupe::redis {

// 32 bytes.
std::string sha256(std::string_view bytes);

class user {
 public:
  // Off, without a password, and without any permission, like a new user of Redis.
  explicit user(std::string name) : name_(std::move(name)) {}

  // Applies one rule, such as `on`, `>password`, `~app:*` or `-@dangerous`. Returns why it is
  // refused, or nothing. The text never repeats a word that may be a password.
  std::string apply(std::string_view rule);

  const std::string& name() const { return name_; }
  bool on() const { return on_; }
  bool needs_no_password() const { return nopass_; }
  // Takes the same time whether a password is nearly right or wrong altogether.
  bool accepts(std::string_view password) const;
  // Whether both log in in the same way, so that a connection of one may go on as the other.
  bool logs_in_like(const user& other) const;

  bool may_run(const permission& command) const { return allowed_[command.id]; }
  bool may_run_all(const std::bitset<kv::max_commands>& commands) const {
    return (commands & ~allowed_).none();
  }
  bool may_use(std::string_view key, key_use use) const;
  // Whether one pattern lets the user read every key that begins with `prefix`.
  bool may_read_prefix(std::string_view prefix) const;

  bool may_use_channel(std::string_view channel) const;
  // A pattern must be one of the user's own, as in Redis.
  bool may_use_channels(std::string_view pattern) const;

  // Lower-case hexadecimal SHA-256.
  const std::vector<std::string>& password_hashes() const { return hashes_; }
  // The rules from which the same permissions follow: all, and those of each kind.
  std::string rules() const;
  std::string key_rules() const;
  std::string channel_rules() const;
  const std::string& command_rules() const { return command_rules_; }
  // The user's line of an ACL file.
  std::string line() const;

 private:
  struct pattern {
    std::string keys;
    bool read;
    bool write;
  };

  bool apply_word(std::string_view rule);
  std::string add_hash(std::string_view hex);
  std::string add_pattern(std::string_view rule);
  std::string add_channels(std::string_view pattern);
  bool may_use_all_keys() const;
  std::string change_commands(std::string_view rule);
  void set_commands(bool all);

  std::string name_;
  bool on_ = false;
  bool nopass_ = false;
  std::vector<std::string> hashes_;
  std::vector<pattern> patterns_;
  std::vector<std::string> channels_;
  std::bitset<kv::max_commands> allowed_;
  std::string command_rules_ = "-@all";
};

}  // namespace troupe::redis
