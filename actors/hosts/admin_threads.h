// How the threads that administer groups start, read the clock and block. They do so in no other
// way, so the simulation can run them in virtual time.
#pragma once

#include <functional>
#include <memory>
#include <optional>

#include "absl/status/status.h"
#include "actors/protocol/messages/interfaces.h"

namespace troupe::detail {

class admin_threads {
 public:
  // The threads and the steady clock of the operating system.
  static std::shared_ptr<admin_threads> real();
  virtual ~admin_threads() = default;

  // The actor system outlives the thread.
  virtual absl::Status launch(caf::actor_system& system, const char* name,
                              std::function<void()> run) = 0;
  virtual instant now() const = 0;
  virtual void block_for(duration time) = 0;
  virtual std::optional<admin_reply> ask(const peer_actor& host, admin_request request,
                                         duration timeout) = 0;
};

}  // namespace troupe::detail
