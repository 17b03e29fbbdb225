// The watchdog actor: keeps the deadlines of calls from ordinary threads.
//
// It has a thread of its own and runs no code of the program. So a future is ready in time even
// while the program's actors occupy the scheduler, or one of its callbacks blocks. It watches the
// edge's writes and reads and the board's waits, and makes the handle's other requests itself
// (ask.h). The herald makes the callbacks of late writes and reads.
#pragma once

#include <map>
#include <memory>
#include <vector>

#include "actors/protocol/board/observed.h"
#include "actors/protocol/context/node_policy.h"
#include "actors/protocol/edge/intake.h"
#include "actors/protocol/messages/alarm.h"
#include "actors/protocol/messages/as_actor.h"
#include "actors/protocol/messages/interfaces.h"
#include "caf/typed_event_based_actor.hpp"

namespace troupe {

class errand;
using errand_ptr = std::shared_ptr<errand>;

using watchdog_actor = caf::typed_actor<reacts_to<wake>, reacts_to<errand_ptr>,
                                        reacts_to<wait_timeout>, reacts_to<tick>>;

// A request that the watchdog makes for a caller.
class errand {
 public:
  virtual ~errand() = default;
  virtual void run(watchdog_actor::pointer self) = 0;
};

class watchdog {
 public:
  static constexpr const char* actor_name = "watchdog";
  // A deadline fires at most twice this late, or by 2 % of its length; on a busy host by an eighth.
  static constexpr duration interval = std::chrono::milliseconds(20);
  using handle = watchdog_actor;
  struct options {
    std::shared_ptr<intakes> calls;
    std::shared_ptr<observed> board;
    std::vector<caf::actor> outlives;
    policy_ptr policy = std::make_shared<node_policy>();
  };

  watchdog(handle::pointer self, options o);
  handle::behavior_type behavior();

 private:
  duration pause_for(duration deadline) const;
  void look_at_calls();
  void ask_herald(instant now);
  void on_timeout(const wait_timeout& t);
  void look_at_waits();

  handle::pointer self_;
  std::shared_ptr<intakes> calls_;
  std::shared_ptr<observed> board_;
  policy_ptr policy_;
  std::weak_ptr<void> herald_asked_;  // expires when the herald has made the callbacks
  std::multimap<instant, std::weak_ptr<future_wait>> waits_;
  alarm next_call_, next_wait_;
};

}  // namespace troupe
