// The shard of release 0.5.0: a replicated actor, whose log has requests and whose replicas all run
// the handlers. It works until the first decision of cluster version 5. Frozen: old logs replay by
// it.
#pragma once

#include <memory>
#include <string>
#include <utility>

#include "actors/command_format.h"
#include "actors/entities/release_0_5/request_state.h"
#include "actors/replicated/actor_machine.h"

namespace troupe::entity_detail {

class request_machine final : public actor_machine {
 public:
  request_machine(const shard_identity& identity, const log_context& context);

  const shard_store& store() const { return store_; }
  void set_clock(log_time now) override;
  // The first evaluation of a leader of cluster version 5 only makes that decision.
  void evaluate(moment now, frames_view commands, frames& replacements) override;

  // Whether it has applied that decision. It must then get no further entry.
  bool has_switched() const;
  // The state for the shard_machine. This machine is of no use afterwards.
  std::pair<library_state, shard_content> hand_over();

 private:
  std::string answer_own(const own_entry& entry) override;

  shard_store store_;
  request_state& requests_ = static_cast<request_state&>(state());
};

// For a leader before cluster version 5: refuses the commands that need that version, and passes
// the others to `filter`.
command_format::filter without_shard_commands(command_format::filter filter);

}  // namespace troupe::entity_detail
