// The courier actor: delivers the outputs of a replicated actor while this node leads.
//
// It takes the oldest outputs from the machine and sends each to the receiver as a request. When
// the receiver has responded, it writes an acknowledgement into the log. So after a failover the
// next courier repeats what may not have arrived.
#pragma once

#include <deque>

#include "actors/raft.h"
#include "actors/replicated/typed_state.h"
#include "caf/event_based_actor.hpp"

namespace troupe {

class courier final : public caf::event_based_actor {
 public:
  // Keeps a courier at the node whenever it leads. It needs no lease: two at once only repeat.
  static void attach(caf::actor_system& system, raft node, const caf::actor& receiver,
                     output_decoder decode);

  courier(caf::actor_config& config, raft node, caf::actor receiver, output_decoder decode);

  const char* name() const override { return "courier"; }
  caf::behavior make_behavior() override;

 private:
  void fetch();
  void deliver_next();
  void acknowledge();
  void on_failure(const caf::error& why);
  void retry_later();

  raft node_;
  caf::actor receiver_;
  output_decoder decode_;
  uint64_t delivered_ = 0, acknowledged_ = 0;  // ids
  std::deque<agenda::output> fetched_;
  bool warned_ = false;
};

}  // namespace troupe
