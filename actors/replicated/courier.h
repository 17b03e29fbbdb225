// The courier actor: delivers the outputs of a replicated actor while this node leads.
//
// It takes the oldest outputs from the machine and sends each to the receiver as a request. When
// the receiver has responded, it writes an acknowledgement into the log. So after a failover the
// next courier repeats what may not have arrived.
#pragma once

#include <set>

#include "actors/raft.h"
#include "actors/replicated/actor_description.h"
#include "actors/replicated/own_entries.h"
#include "actors/replicated/stall_report.h"
#include "caf/event_based_actor.hpp"

namespace troupe {

// Keeps the couriers that `program` needs at the node whenever it leads. They need no lease: two at
// once only repeat. `program` must outlive the node.
void attach_couriers(caf::actor_system& system, raft node, const actor_description& program,
                     const caf::actor& receiver);

class courier final : public caf::event_based_actor {
 public:
  courier(caf::actor_config& config, raft node, const actor_description* program,
          caf::actor receiver);

  const char* name() const override { return "courier"; }
  caf::behavior make_behavior() override;
  void on_exit() override { stalls_.end_all(); }

 private:
  void fetch();
  void deliver_more();
  void on_response(size_t position, const caf::error& error);
  void acknowledge();
  void retry_later();

  raft node_;
  const actor_description& program_;
  caf::actor receiver_;
  stall_report stalls_{node_};
  uint64_t delivered_ = 0, acknowledged_ = 0;  // ids
  log_index fetched_at_;                       // the state that had no more outputs
  numbered_entries fetched_;
  // Positions in `fetched_`.
  size_t sent_ = 0, oldest_ = 0;
  std::set<size_t> answered_;  // after `oldest_`
  size_t in_flight_ = 0;
  bool has_failed_ = false;  // one of those in flight
  bool is_probing_ = false;  // after a failure, one at a time until one succeeds
};

}  // namespace troupe
