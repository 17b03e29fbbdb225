// Several hosts of groups in one virtual actor system, with the network between them.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "testing/groups/host.h"
#include "testing/simulation.h"

namespace troupe::sim {

// `nodes` is the number of hosts.
struct fleet_options : cluster_options {
  byte_count journal = KiB(64);
  host_budgets budgets = {};
  bool balance_leaders = true;
};

class fleet {
 public:
  // The hosts are down at first.
  fleet(dice& chance, fleet_options options);
  ~fleet();
  fleet(const fleet&) = delete;
  fleet& operator=(const fleet&) = delete;

  fleet_options& options() { return options_; }
  dice& chance() { return chance_; }
  scheduler& steps() { return scheduler_; }
  caf::actor_system& system() { return scheduler_.system(); }
  network& net() { return net_; }
  instant now() { return scheduler_.now(); }
  report& counts() { return counts_; }

  // -- hosts --

  const std::vector<node_id>& ids() const { return ids_; }
  host& at(node_id id) { return hosts_.at(id); }
  peer_actor link(const endpoint& from, node_id to);
  // The actors that were spawned since the last call belong to this host; 0: to none.
  void assign_new_actors(node_id owner);

  // -- groups --

  // Only makes its judge: replicas start on an order.
  group& add_group(const std::string& name, const std::set<node_id>& founders);
  group& find(const std::string& name, uint64_t generation);
  const group_list& groups() const { return groups_; }
  // Null unless it runs.
  replica* replica_of(const group& g, node_id on);
  // The newest one; 0 if there is none.
  node_id leader_of(const group& g);
  // Empty when the group has a leader, and all members have its whole log applied and sleep.
  std::string why_restless(const group& g);

  // -- clients --

  // A client's way to the group's replica on a host.
  peer_actor door(const group& g, node_id to);
  // The actor is killed at the end.
  void keep(const caf::actor& client) { clients_.push_back(client); }

  // -- running --

  // One step of the scheduler.
  void step(instant limit);
  // The first violation in any group; empty while there is none.
  const std::string& failure() const { return failure_; }
  void complain(const std::string& what);
  void check(const group& g);

 private:
  fleet_options options_;
  dice& chance_;
  std::string failure_;
  report counts_;
  group_list groups_;
  std::vector<node_id> ids_;
  std::map<node_id, host> hosts_;  // their files outlive all actors
  scheduler scheduler_;
  network net_;
  std::vector<node_id> owners_;  // by actor id
  std::set<caf::actor_id> new_links_;
  std::vector<peer_actor> links_;
  std::map<node_id, peer_actor> doors_;
  std::vector<caf::actor> clients_;
};

}  // namespace troupe::sim
