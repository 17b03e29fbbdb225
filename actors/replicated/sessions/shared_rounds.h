// A front's share of the round_pacer of its handle. The fronts run in different threads.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "caf/event_based_actor.hpp"
#include "proto/ids.h"

namespace troupe {

class shared_rounds {
 public:
  // Returns one for each front.
  static std::vector<shared_rounds> among(const std::vector<caf::actor>& fronts);

  // These are as in round_pacer.
  bool is_busy() const;
  bool may_send(instant now) const;
  void leave() const;
  void on_answered(size_t calls, instant now) const;
  bool on_request(instant now) const;
  // Sends `wake` to the fronts that may send now. Returns when this front must call again.
  std::optional<instant> advance(caf::event_based_actor* self, instant now) const;

 private:
  struct state;

  std::shared_ptr<state> state_;
  size_t front_ = 0;
};

}  // namespace troupe
