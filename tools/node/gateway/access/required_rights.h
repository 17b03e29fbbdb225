// The rights that some commands need. They are kept while the commands wait, since the user's rules
// may change before the commands run.
#pragma once

#include <bitset>
#include <string>
#include <string_view>

#include "tools/node/gateway/access/user.h"

namespace troupe::redis {

class required_rights {
 public:
  // The command, its keys and its channels, without a command inside it.
  void add(const permission& p, words command);
  void add_key(std::string_view key, key_use use);
  // As in kv::topic_of.
  void add_topic(std::string_view topic);
  void add(const required_rights& more);
  void drop_keys() {
    keys_.clear();
    keys_.shrink_to_fit();
  }

  bool held_by(const user& who) const;
  size_t bytes() const { return keys_.size(); }

 private:
  void add_channels(const permission& p, words command);
  void add_sort_patterns(words command);
  void append(char use, std::string_view key);

  std::bitset<kv::max_commands> commands_;
  std::string keys_;  // kv::arguments in pairs: the use, and a key, prefix or channel
};

}  // namespace troupe::redis
