// The keys that a client watches: its next transaction happens only if nobody has written them.
//
// WATCH gets a token for each key (kv/engine/guards.h).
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
  // Takes the answer to that entry, and returns the reply to WATCH.
  std::string on_tokens(std::string_view reply);
  // There is none: the client may go on all the same, but its transaction must not happen.
  void on_failure() {
    asked_.clear();
    broken_ = true;
  }

  bool on() const { return !asked_.empty() || !guards_.empty() || broken_; }
  // Whether the client's next command depends on the answer to its last.
  bool needs_answers() const { return !asked_.empty(); }
  // After a failure, they are guards that never hold.
  std::string guards() const;
  // The outcome of the transaction tells whether the keys have changed.
  required_rights needs() const;

 private:
  std::string asked_;  // keys, as arguments
  uint8_t db_ = 0;     // theirs
  std::string guards_;
  size_t keys_ = 0;
  bool broken_ = false;
};

}  // namespace troupe::redis
