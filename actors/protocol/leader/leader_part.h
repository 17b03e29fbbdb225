// The base of those parts of the leader actor that send messages or set alarms themselves. The
// leader owns all that it refers to, and outlives its parts.
#pragma once

#include <functional>
#include <optional>
#include <utility>

#include "actors/core/leadership.h"
#include "actors/core/space_policy.h"
#include "actors/protocol/leader/followers.h"
#include "actors/protocol/leader/leader_options.h"
#include "actors/protocol/leader/leader_pulses.h"
#include "caf/typed_event_based_actor.hpp"

namespace troupe {

class leader_part {
 public:
  // `watch` sets the leader's alarm anew.
  leader_part(leader_actor::pointer self, const leader_options& options, core::leadership& protocol,
              followers& replicators, const core::space_policy& space,
              std::optional<leader_pulses>& pulses, std::function<void()> watch)
      : self_(self),
        options_(options),
        protocol_(protocol),
        followers_(replicators),
        space_(space),
        watch_(std::move(watch)),
        pulses_(pulses) {}

 protected:
  const node_context& node() const { return *options_.node; }
  const core::timing& timing() const { return node().config.timing; }
  instant now() const { return self_->clock().now(); }
  void demand_answers() {
    if (pulses_) pulses_->demand_answers();
  }

  leader_actor::pointer self_;
  const leader_options& options_;
  core::leadership& protocol_;
  followers& followers_;
  const core::space_policy& space_;
  std::function<void()> watch_;

 private:
  std::optional<leader_pulses>& pulses_;
};

}  // namespace troupe
