#include "testing/bank/deployment.h"

#include <algorithm>
#include <utility>

#include "actors/command_format.h"
#include "actors/entities/local_shard.h"
#include "actors/exactly_once.h"
#include "actors/replicated/actor_machine.h"
#include "proto/trace.h"

namespace troupe::sim {

std::shared_ptr<machine> machine_with_sessions(const actor_description& program) {
  if (program.logs_outcomes) return exactly_once(entity_detail::machine_of_all_keys(program));
  return exactly_once(std::make_shared<actor_machine>(program.make_state()));
}

std::shared_ptr<machine> deployment::make_machine(node_id id) const {
  return machine_with_sessions(program_at(id));
}

void deployment::deploy(cluster& nodes, node_id id, release r) {
  if (std::exchange(releases_[id], r) == r) return;
  TROUPE_EVENT(debug) << "SIM n" << id << " gets release " << static_cast<int>(r);
  if (nodes.is_up(id)) nodes.kill(id);
}

void deployment::deploy_everywhere(cluster& nodes, release r) {
  for (const auto id : nodes.ids()) deploy(nodes, id, r);
}

void deployment::deploy_faulty(cluster& nodes, node_id id) {
  deploy(nodes, id, nodes.chance().chance(0.5) ? release::moved_field : release::renamed_timer);
}

void deployment::deploy_at_random(cluster& nodes) {
  const auto ids = nodes.ids();
  const auto id = nodes.chance().one_of(ids);
  if (nodes.chance().chance(0.25)) return deploy_faulty(nodes, id);
  deploy(nodes, id, nodes.chance().chance(0.3) ? release::first : release::second);
}

void check_good_release_runs(cluster& nodes, const group& g, node_id id) {
  const auto* r = nodes.replica_of(g, id);
  if (r != nullptr && !r->metrics().machine.halted.empty())
    nodes.complain("a good release has halted: " + r->metrics().machine.halted);
}

bool has_agreed_on_types(const cluster& nodes, const group& g) {
  return std::ranges::any_of(nodes.up(), [&](node_id id) {
    frames answer;
    try {
      if (auto* r = nodes.replica_of(g, id))
        r->machine().query(r->machine().format()->decision_query(), answer);
    } catch (const machine_storage_failure&) {
      return false;
    }
    return !answer.empty() && agreed_types::in(*answer.begin());
  });
}

}  // namespace troupe::sim
