// The base class of brokers.
#pragma once

#include <utility>

#include "actors/runtime/compat/version.h"
#include "caf/io/broker.hpp"

namespace troupe::compat {

#if TROUPE_CAF_1

using broker = caf::io::broker;

#else

// CAF 0.17 leaves the mailbox of a broker open when the broker exits. Requests in it are never
// answered, and a message holds its sender: the broker's own timer would keep it for ever.
class broker : public caf::io::broker {
 public:
  explicit broker(caf::actor_config& config) : caf::io::broker(config) {}

  bool cleanup(caf::error&& reason, caf::execution_unit* host) override {
    close_all();
    // NOLINTNEXTLINE(bugprone-parent-virtual-call): the parent's is what skips the mailbox
    return caf::scheduled_actor::cleanup(std::move(reason), host);
  }
};

#endif

}  // namespace troupe::compat
