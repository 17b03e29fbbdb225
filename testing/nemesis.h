// Causes the faults of a simulation, at random times: the same for plain nodes and for hosts.
#pragma once

#include "testing/mistakes.h"
#include "testing/scenario.h"

namespace troupe::sim {

class nemesis {
 public:
  nemesis(const scenario& s, cluster& c, const judge& seen, network& net, mistakes& made,
          dice& chance, instant now);

  // When it wants to act next.
  instant due() const;
  void act(instant now);
  // All links, disks and clocks work again; nodes that are down stay down.
  void stop();
  uint64_t misdirected_writes() const { return misdirected_writes_; }

 private:
  instant after(instant now, duration mean);
  void partition();
  void cut_links(const std::vector<node_id>& ids, node_id victim);
  void crash(instant now);
  void fault_disk();
  void wipe_disk();
  void rot();
  void rot_somewhere(node_id victim);
  void rot_an_entry(node_id victim, const group& g);
  void rot_the_state(node_id victim, const group& g);
  bool may_damage(node_id victim, const group& g) const;
  const group& any_group();
  node_id any_node();
  void spoil_a_block();
  void misdirect_a_write();
  void pause();
  void restart(instant now);

  const scenario& scenario_;
  cluster& cluster_;
  const judge& seen_;
  network& net_;
  mistakes& mistakes_;
  dice& chance_;
  instant partition_at_, crash_at_, disk_at_, wipe_at_, rot_at_, pause_at_, mistake_at_,
      restart_at_, read_error_at_, bad_block_at_, misdirection_at_;
  uint64_t misdirected_writes_ = 0;
};

}  // namespace troupe::sim
