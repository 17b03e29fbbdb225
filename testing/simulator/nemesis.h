// Causes the faults of a simulation, at random times: the same for plain nodes and for hosts.
#pragma once

#include <vector>

#include "testing/simulator/cluster/scenario.h"
#include "testing/simulator/mistakes.h"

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
  // An action that recurs at random intervals.
  struct timer {
    duration scenario::*mean = nullptr;
    void (nemesis::*action)() = nullptr;
    instant due;
  };

  instant after(instant now, duration mean);
  void partition();
  void cut_links(const std::vector<node_id>& ids, node_id victim);
  void crash();
  void fault_disk();
  void wipe_disk();
  void rot();
  void rot_somewhere(node_id victim);
  void rot_an_entry(node_id victim, const group& g);
  void rot_the_state(node_id victim, const group& g);
  bool may_damage(node_id victim, const group& g) const;
  const group& any_group();
  node_id any_node();
  void make_a_mistake() { mistakes_.make_one(); }
  void fail_a_read();
  void spoil_a_block();
  void spoil_a_log_block(node_id victim, const group& g);
  void misdirect_a_write();
  void pause();
  void restart();

  const scenario& scenario_;
  cluster& cluster_;
  const judge& seen_;
  network& net_;
  mistakes& mistakes_;
  dice& chance_;
  std::vector<timer> timers_;
  uint64_t misdirected_writes_ = 0;
};

}  // namespace troupe::sim
