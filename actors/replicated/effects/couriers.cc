#include "actors/replicated/effects/couriers.h"

#include <utility>
#include <vector>

#include "actors/replicated/effects/call_courier.h"
#include "actors/replicated/effects/output_courier.h"
#include "caf/actor_system.hpp"
#include "caf/send.hpp"

namespace troupe {

void attach_couriers(caf::actor_system& system, raft node, const actor_description& program,
                     const caf::actor& receiver) {
  if (program.decode_output == nullptr && program.calls.empty()) return;
  node.on_cluster_leader_change(
      [&system, node, &program, receiver, running = std::vector<caf::actor>()](
          leader_id, leader_id now) mutable {
        for (const auto& old : std::exchange(running, {}))
          caf::anon_send_exit(old, caf::exit_reason::kill);
        if (now.node != node.id()) return;
        if (program.decode_output != nullptr)
          running.push_back(system.spawn<output_courier>(node, &program, receiver));
        if (!program.calls.empty()) running.push_back(system.spawn<call_courier>(node, &program));
      });
}

}  // namespace troupe
