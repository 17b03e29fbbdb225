// Where the simulated replicas of shards keep their entities. At each start a replica draws its
// kind: memory, or a fake disk whose calls fail at random during the faults.
#pragma once

#include <memory>
#include <optional>

#include "actors/programs/description/actor_description.h"
#include "testing/simulator/cluster/cluster.h"
#include "testing/simulator/guests.h"

namespace troupe::sim {

// It must outlive the machines.
class entity_stores {
 public:
  void seed(uint64_t with) { chance_ = dice(with); }
  std::shared_ptr<machine> make_machine(const actor_description& shard);
  // No disk fails before this call.
  void begin(const guests::surroundings& where) { where_.emplace(where); }
  // Call it often. The disks fail for longer than all else, since the shards of many seeds do
  // little until the other faults have ended.
  void follow_faults();
  // Whether the disks work, and have done so for long enough that each failure has come to light.
  bool have_settled() const;

 private:
  bool fails(double rate);

  dice chance_{0};
  std::optional<guests::surroundings> where_;
  instant fail_until_ = instant::max();
};

// Complains if the host's replica of the group has ended as if its program had failed.
void check_program_is_not_blamed(cluster& nodes, const group& g, node_id id);

// Complains if two replicas that have applied the same entries have different digests.
void compare_digests(cluster& nodes);

}  // namespace troupe::sim
