// The keys that a client watches: its next transaction happens only if they are what they were.
//
// What a key was is a fingerprint (kv/guards.h). A key that changes and changes back counts as
// unchanged. So that the client does not act on what it saw in between, each of its reads also
// looks at the watched keys.
#pragma once

#include <string>
#include <string_view>

#include "tools/resp/required_rights.h"

namespace troupe::resp {

class watch {
 public:
  // No client watches more, in bytes of keys and fingerprints.
  static constexpr size_t max_bytes = 64 << 10;

  // `query`: the keys, as a kv::op::fingerprints.
  void add(std::string_view query) { asked_ = query; }
  // The answer to that. Returns the reply to WATCH.
  std::string on_fingerprints(std::string_view reply);
  // There is none: the client may go on all the same, but its transaction must not happen.
  void on_failure() { asked_.clear(), broken_ = true; }

  bool on() const { return !asked_.empty() || !guards_.empty() || broken_; }
  // When a read has found a changed key, they are guards that never hold.
  std::string guards() const;
  // The outcome of the transaction tells whether the keys have changed.
  required_rights needs() const;

  // The query that also looks at the watched keys, and the reply to the query in the answer to
  // that.
  std::string guard(std::string_view query) const;
  std::string_view open(std::string_view answer);

 private:
  std::string asked_;
  std::string guards_;
  bool broken_ = false;
};

}  // namespace troupe::resp
