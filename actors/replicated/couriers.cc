#include "actors/replicated/couriers.h"

#include <utility>
#include <vector>

#include "actors/programs/effects/call_courier.h"
#include "actors/replicated/output_courier.h"
#include "caf/actor_system.hpp"
#include "caf/send.hpp"

namespace troupe {

void attach_courier(raft node, std::function<caf::actor(const raft&)> start) {
  node.on_cluster_leader_change(
      [node, start = std::move(start), running = caf::actor()](leader_id, leader_id now) mutable {
        if (running) caf::anon_send_exit(running, caf::exit_reason::kill);
        running = now.node == node.id() ? start(node) : nullptr;
      });
}

void attach_couriers(caf::actor_system& system, const raft& node, const actor_description& program,
                     const caf::actor& receiver) {
  if (program.decode_output != nullptr)
    attach_courier(node, [&system, &program, receiver](const raft& leader) {
      return system.spawn<output_courier>(leader, &program, receiver);
    });
  if (!program.calls.empty())
    attach_courier(node, [&system, &program](const raft& leader) {
      return system.spawn<call_courier>(leader, &program);
    });
}

}  // namespace troupe
