// The watchdog actor: keeps the deadlines of calls from ordinary threads.
//
// It has a thread of its own, so a call is answered in time even while the program's actors occupy
// every thread of the scheduler. It looks at the writes and reads of the edge while there are any,
// and makes the handle's other requests itself (ask.h).
#pragma once

#include <memory>
#include <vector>

#include "actors/edge/intake.h"
#include "actors/messages/alarm.h"
#include "actors/messages/as_actor.h"
#include "actors/messages/interfaces.h"
#include "caf/typed_event_based_actor.hpp"

namespace troupe {

class errand;
using errand_ptr = std::shared_ptr<errand>;

using watchdog_actor =
    caf::typed_actor<caf::reacts_to<wake>, caf::reacts_to<errand_ptr>, caf::reacts_to<tick>>;

// A request that the watchdog makes for a caller.
class errand {
 public:
  virtual ~errand() = default;
  virtual void run(watchdog_actor::pointer self) = 0;
};

class watchdog {
 public:
  static constexpr const char* actor_name = "watchdog";
  // A deadline fires at most twice this late.
  static constexpr duration interval = std::chrono::milliseconds(20);
  using handle = watchdog_actor;
  struct options {
    std::shared_ptr<intakes> calls;
    std::vector<caf::actor> outlives;
  };

  watchdog(handle::pointer self, options o);
  handle::behavior_type behavior();

 private:
  void look();
  bool expire();

  handle::pointer self_;
  std::shared_ptr<intakes> calls_;
  alarm next_;
};

}  // namespace troupe
