// The mistakes of operators with data directories, as faults of a simulation. Each starts an
// impostor, one at a time:
// - a clone: an old copy of a node's directory runs at another address, beside the node;
// - a rollback: such a copy takes the place of the node's directory;
// - a wiped founder: the node that bootstrapped the cluster alone does so again on an empty disk;
// - a restore: a cluster that was recovered from a copy runs at the address of a member;
// - an earlier cluster at the same addresses: its directory takes the place of a member's. Its
//   backup, given to a member, is a mistake without an impostor.
//
// Only what the cluster can detect happens here. tools/docs/layers/membership.md says what it
// cannot. The simulation works out what is detectable for the main group only, so the impostor of a
// host runs no other group.
#pragma once

#include <functional>
#include <map>
#include <memory>

#include "testing/simulator/cluster/impostor.h"
#include "testing/simulator/cluster/scenario.h"

namespace troupe::sim {

class mistakes {
 public:
  struct counts {
    uint64_t clones = 0, rollbacks = 0, founders = 0, restores = 0, earlier_clusters = 0;
    uint64_t refused = 0;  // impostors that stopped by themselves
  };

  mistakes(const scenario& s, cluster& c, judge& seen, dice& chance)
      : scenario_(s), cluster_(c), judge_(seen), chance_(chance) {}

  void make_one();
  // Call it after every step.
  void observe();
  // Stops the impostor if the scenario has operators. Without operators the impostor is a clone,
  // which must stop by itself.
  void stop();
  bool impostor_runs() const { return impostor_ != nullptr; }
  const counts& count() const { return counts_; }

 private:
  struct copy {
    std::shared_ptr<storage::memory_env> files;
    uint64_t incarnation = 0;
    log_id last;
    core::membership members;
  };

  log_index end_of(node_id id, const copy& c) const;
  void take_copy(node_id id);
  bool is_known_as_old(node_id id, const copy& c) const;
  bool may_replace(node_id id) const;
  void start_copy(node_id id, bool in_place);
  void wipe_founder();
  using preparation = std::function<bool(storage::memory_env&)>;
  bool start_other_cluster(node_id id, std::string_view what, const preparation& prepare);
  void restore(node_id id);
  void start_earlier_directory(node_id id);
  void give_earlier_backup(node_id id);
  bool start(const impostor::options& o, log_index last, bool is_separate = false);

  const scenario& scenario_;
  cluster& cluster_;
  judge& judge_;
  dice& chance_;
  std::map<node_id, copy> copies_;
  std::unique_ptr<impostor> impostor_;
  node_id id_;
  log_index last_;            // the end of the impostor's log at its start
  bool is_separate_ = false;  // the impostor is a cluster of its own, and must keep running
  // A request that was sent before a node's start was registered in the membership may still be in
  // the network. Such a request cannot tell a copy that it is outdated, and may give the copy the
  // entry that it lacks. So a rollback that starts this early may go undetected (`may_pass_`).
  log_index members_at_;
  instant older_requests_until_;
  bool may_pass_ = false;
  counts counts_;
};

}  // namespace troupe::sim
