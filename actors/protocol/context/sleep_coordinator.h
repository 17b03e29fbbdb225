// The host, as a replica that may sleep knows it (core/sleep.h). The host watches the other
// processes, and wakes the replica when it must act.
#pragma once

#include "actors/protocol/messages/messages.h"

namespace troupe {

// Thread safe.
class sleep_coordinator {
 public:
  virtual ~sleep_coordinator() = default;

  // These tell the host of each change of state. Of `state.of`, the caller fills in the server.
  virtual void report(leader_state state) const = 0;
  virtual void report(follower_state state) const = 0;
  virtual void count_awake(bool is_awake) const = 0;
  // So many groups are awake that a replica campaigns only when the host tells it to.
  virtual bool limits_elections() const = 0;
};

}  // namespace troupe
