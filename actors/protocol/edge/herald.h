// The herald actor: makes the callbacks of those who wait for a condition on the node, and of those
// who listen to its leaders. It makes them one after the other, and outside any lock.
#pragma once

#include <memory>
#include <vector>

#include "actors/protocol/board/observed.h"
#include "actors/protocol/messages/alarm.h"
#include "actors/protocol/messages/as_actor.h"
#include "actors/protocol/messages/interfaces.h"
#include "caf/actor.hpp"

namespace troupe {

class herald {
 public:
  static constexpr const char* actor_name = "herald";
  using handle = herald_actor;
  struct options {
    std::shared_ptr<observed> board;
    std::vector<caf::actor> subjects;  // the herald ends when the last of them has ended
  };

  herald(handle::pointer self, options o);
  // Tells listeners and remaining waits that the node has ended.
  ~herald();
  handle::behavior_type behavior();

 private:
  struct pending {
    instant until;
    observed::wait what;
  };

  void on_stir();
  void add(observed::news& news);
  size_t tell(const metrics& facts);
  size_t give_up();
  void watch_lease(metrics& facts);

  handle::pointer self_;
  std::shared_ptr<observed> board_;
  std::vector<pending> waits_;
  std::vector<observed::listener> listeners_;
  alarm next_, lease_;
};

}  // namespace troupe
