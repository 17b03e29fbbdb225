// Functions that are called later in a simulation, each in a step of its own.
#pragma once

#include <functional>
#include <memory>
#include <utility>

#include "caf/event_based_actor.hpp"
#include "caf/send.hpp"
#include "proto/ids.h"
#include "testing/simulator/cluster/type_ids.h"

namespace troupe::sim {

struct call_later {
  std::function<void()> what;
  duration after{0};  // from when the message is read
};

}  // namespace troupe::sim

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(troupe::sim::call_later)

namespace troupe::sim {

class later {
 public:
  explicit later(caf::actor_system& system) : caller_(system.spawn(caller, on_)) {}
  ~later() {
    *on_ = false;
    caf::anon_send_exit(caller_, caf::exit_reason::kill);
  }
  later(const later&) = delete;
  later& operator=(const later&) = delete;

  // Nothing is called after the end of this object.
  void operator()(duration after, std::function<void()> what) const {
    caf::anon_send(caller_, call_later{std::move(what), after});
  }

 private:
  static caf::behavior caller(caf::event_based_actor* self, const std::shared_ptr<bool>& on) {
    return {[self, on](call_later& m) {
      if (m.after != duration::zero())
        self->delayed_send(self, m.after, call_later{std::move(m.what), {}});
      else if (*on)
        m.what();
    }};
  }

  std::shared_ptr<bool> on_ = std::make_shared<bool>(true);
  caf::actor caller_;
};

}  // namespace troupe::sim
