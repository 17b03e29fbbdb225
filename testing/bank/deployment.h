// Which release of a program each simulated node runs.
#pragma once

#include <array>
#include <map>
#include <memory>

#include "actors/programs/description/actor_description.h"
#include "testing/simulator/cluster/cluster.h"

namespace troupe::sim {

// The first two are compatible, and the others are faulty.
enum class release : uint8_t { first, second, moved_field, renamed_timer };

class deployment {
 public:
  // In the order of `release`. All nodes begin with the first.
  explicit deployment(const std::array<const actor_description*, 4>& programs)
      : programs_(programs) {}

  release at(node_id id) const {
    return releases_.contains(id) ? releases_.at(id) : release::first;
  }
  bool is_faulty_at(node_id id) const { return at(id) > release::second; }
  const actor_description& program_at(node_id id) const {
    return *programs_.at(static_cast<size_t>(at(id)));
  }
  std::shared_ptr<machine> make_machine(node_id id) const;

  // A node that runs another release is killed.
  void deploy(cluster& nodes, node_id id, release r);
  void deploy_everywhere(cluster& nodes, release r);
  void deploy_faulty(cluster& nodes, node_id id);
  // An upgrade, a rollback or a faulty release, at any node.
  void deploy_at_random(cluster& nodes);

 private:
  std::array<const actor_description*, 4> programs_;
  std::map<node_id, release> releases_;
};

std::shared_ptr<machine> machine_with_sessions(const actor_description& program);

// Complains if the host has a replica of the group whose machine has halted.
void check_good_release_runs(cluster& nodes, const group& g, node_id id);

// Until a group has agreed on its types, nothing tells a faulty release from a good one.
bool has_agreed_on_types(const cluster& nodes, const group& g);

}  // namespace troupe::sim
