// The proposed commands that are in no batch yet.
#pragma once

#include <utility>
#include <vector>

#include "actors/protocol/messages/messages.h"

namespace troupe {

// A batch of the log, with the clients that wait for its results.
struct claimed_batch {
  batch_ptr what;
  std::vector<claim> claims;
};

class proposals {
 public:
  void add(const propose& m, route to) {
    entries_.add_all(m.commands);
    claims_.push_back(
        {std::move(to), m.id, m.commands.size(), m.commands.bytes().size(), m.notify_commit});
    if (!first_request_) first_request_ = m.id;
  }
  claim& newest() { return claims_.back(); }
  // Adds an entry of the leader itself.
  void add_entry(std::string_view entry) { entries_.add(entry); }

  bool empty() const { return entries_.empty() && claims_.empty(); }
  bool has_entries() const { return !entries_.empty(); }
  size_t size() const { return entries_.size(); }  // in bytes

  // Turns everything into the batch behind `tail`. Barriers alone get a blank entry to wait for.
  claimed_batch seal(batch_kind kind, const leader_id& by, const log_tail& tail, log_time at) {
    if (entries_.empty()) {
      kind = batch_kind::blank;
      entries_.add({});
    }
    auto sealed = entries_.seal(kind, by, tail, std::exchange(first_request_, {}), at);
    return {std::move(sealed), std::exchange(claims_, {})};
  }
  // Drops the commands: they never happen, and the caller must tell these clients.
  std::vector<claim> drop() {
    entries_ = {};
    first_request_ = {};
    return std::exchange(claims_, {});
  }

 private:
  batch_builder entries_;
  std::vector<claim> claims_;
  request_id first_request_;
};

}  // namespace troupe
