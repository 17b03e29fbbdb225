// What a seed decides: the set-up of the cluster, the quality of its network, and how often each
// fault happens.
#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "testing/simulator/cluster/cluster.h"
#include "testing/simulator/cluster/orders.h"

namespace troupe::sim {

struct scenario {
  cluster_options cluster;
  weather weather_;
  double impatience = 0;
  size_t clients = 3;
  size_t most_open = 2;
  duration think_max = std::chrono::milliseconds(30);
  size_t padding_max = 100;
  duration trouble = std::chrono::seconds(5);  // how long faults happen
  duration time_for_backlog{0};  // how much longer the guests may take to finish after that
  // The mean time between two events of a kind; zero: none.
  duration partitions{0}, crashes{0}, disk_faults{0}, wipes{0}, rots{0}, pauses{0}, mistakes{0};
  duration read_errors{0}, bad_blocks{0}, misdirections{0};
  size_t other_groups = 0;  // of hosts, beside the main one
  bool removes_groups = true;
  size_t operators = 0;
  duration order_every{0};  // the mean time between two orders of one
  std::vector<read_mode> reads{read_mode::linearizable, read_mode::linearizable,
                               read_mode::follower, read_mode::stale};
  duration mean_downtime = std::chrono::milliseconds(400);
  // Disks that are slow, also when all faults have ended, see cluster::slow_disk.
  std::map<node_id, std::pair<duration, duration>> slow_disks;
  bool disk_hangs = false;  // one does not answer until the cluster serves without it
  // Disks that the log would fill, if no snapshot took its place; likewise.
  std::map<node_id, byte_count> small_disks;
  double moves = 0;           // how often a node that starts again has another address
  int syncs_per_request = 5;  // a client waits for so many of the slowest disk

  bool replaces_lost_disks() const { return operators != 0 || cluster.is_managed(); }
  // The longest time that a disk takes.
  duration slowest() const;
};

// `nodes`: 3 or 5 for a fixed membership; 0 lets the seed choose and the operators change it.
scenario choose_scenario(dice& chance, size_t nodes);
// Slow disks of any degree on one, some or all nodes, or none; small ones; nodes that move;
// mistakes with data directories; pauses. With other dice than choose_scenario, so that a seed
// without them runs as if there were no such thing.
void choose_slow_disks(dice& chance, scenario& s);
void choose_small_disks(dice& chance, scenario& s);
void choose_moves(dice& chance, scenario& s);
void choose_mistakes(dice& chance, scenario& s);
void choose_pauses(dice& chance, scenario& s);
// Makes hosts of the nodes.
void choose_hosts(dice& chance, scenario& s);
// Lets the hosts manage themselves, in place of the operators.
void choose_managed_hosts(dice& chance, scenario& s);
// Reads that fail once or at a bad block, and writes that land elsewhere; or none. With those dice
// too, and last.
void choose_disk_errors(dice& chance, scenario& s);
std::string describe(const scenario& s);

}  // namespace troupe::sim
