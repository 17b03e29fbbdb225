// Holds the reply to a write until this node has applied it, so that a client that caches keys gets
// the invalidations together with the reply. A connection has few writes under way, which bounds
// the queue.
#pragma once

#include <chrono>
#include <deque>
#include <functional>
#include <utility>

#include "actors/protocol/messages/interfaces.h"
#include "caf/io/broker.hpp"

namespace troupe::tools {

class apply_barrier {
 public:
  static constexpr std::chrono::seconds timeout{1};
  using callback = std::function<void(bool is_applied)>;

  apply_barrier(caf::io::broker* self, server_actor server)
      : self_(self), server_(std::move(server)) {}

  // Calls back in the order of the calls, within the timeout.
  void await(log_index index, callback then);
  // Calls back at once for all entries up to this one.
  void release(log_index up_to, bool is_applied);

 private:
  caf::io::broker* self_;
  const server_actor server_;
  std::deque<std::pair<log_index, callback>> waiting_;
};

}  // namespace troupe::tools
