// The keys that a client watches: its next transaction happens only if nobody has written them.
//
// WATCH gets a token for each key (kv/engine/guards.h). A cluster of version 0 knows only values,
// so a key that changes and changes back counts as unchanged there. So that the client does not
// act on what it saw in between, each of its reads then also looks at the watched keys.
#pragma once

#include <string>
#include <string_view>

#include "tools/node/gateway/access/required_rights.h"

namespace troupe::redis {

class watch {
 public:
  static constexpr size_t max_keys = 32'768, max_bytes = 4 << 20;

  // `entry`: a kv::op::watch. Returns why that is too much, and then the transaction must not
  // happen; or nothing.
  std::string_view add(std::string_view entry);
  // The query to send if the machine does not know that entry.
  std::string ask_for_values();
  // The answer to either. Returns the reply to WATCH.
  std::string on_tokens(std::string_view reply);
  // There is none: the client may go on all the same, but its transaction must not happen.
  void on_failure() {
    asked_.clear();
    broken_ = true;
  }

  bool on() const { return !asked_.empty() || !guards_.empty() || broken_; }
  bool by_value() const { return by_value_; }
  // Whether the client's next command depends on the answer to its last.
  bool needs_answers() const { return !asked_.empty() || by_value_; }
  // When a read has found a changed key, they are guards that never hold.
  std::string guards() const;
  // The outcome of the transaction tells whether the keys have changed.
  required_rights needs() const;

  // The query that also looks at the watched keys, and the reply to the query in the answer to
  // that.
  std::string guard(std::string_view query) const;
  std::string_view open(std::string_view answer);

 private:
  std::string asked_;  // keys, as arguments
  uint8_t db_ = 0;     // theirs
  size_t token_bytes_ = 0;
  std::string guards_;
  size_t keys_ = 0;
  bool by_value_ = false;
  bool broken_ = false;
};

}  // namespace troupe::redis
