// Queries that wait until the machine has applied enough, or until it is their turn. Their bytes
// are bounded.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "actors/protocol/messages/messages.h"

namespace troupe {

class query_queue {
 public:
  bool has_space_for(const query& q) const;
  void add(query q);
  // Whether a machine that has applied this much can answer a waiting query.
  bool ready(log_index applied) const {
    return !waiting_.empty() && waiting_.begin()->first <= applied;
  }
  // The query that needs the least of the log. Precondition: ready().
  query take();
  // Takes the queries that no client waits for any more.
  std::vector<query> take_expired(instant now);
  // When to call take_expired, at the latest; max() while nothing expires.
  instant next_expiry() const { return next_expiry_; }

  // A client cannot tell a slow read from a dead server, so it repeats the read at other servers,
  // which forward it here. The machine would work as long again for each repeat. So a read with the
  // id of one that took a second or more is refused during the next second.
  void on_answered(const query& q, instant began, instant now);
  bool repeats_slow_one(const query& q, instant now) const {
    return now < slow_until_ && q.id == slow_id_;
  }

 private:
  std::multimap<log_index, query> waiting_;
  size_t bytes_ = 0;
  instant next_expiry_ = instant::max();
  request_id slow_id_;
  instant slow_until_ = instant::min();
};

}  // namespace troupe
