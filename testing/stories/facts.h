// What each node has on its disk and shows of itself, told when it has changed.
#pragma once

#include <map>
#include <vector>

#include "testing/simulator/cluster/cluster.h"
#include "testing/stories/in_words.h"

namespace troupe::sim::story {

class facts {
 public:
  struct fact {
    node_id of;
    words what;
  };

  facts(const cluster& nodes, const world& seen) : nodes_(nodes), seen_(seen) {}

  // Since the last call.
  std::vector<fact> news();
  // The node has another disk.
  void forget(node_id id) { known_.erase(id); }
  // Each node that is up: what it is, its log, and how far that is committed.
  std::vector<fact> present() const;

  bool leads(node_id id) const;
  // The entry at this index, as `id` knows it.
  log_id entry_at(node_id id, log_index index) const;

 private:
  struct known {
    vote saved;
    batches log;  // what is durable
    log_index purged;
    bool leads = false;
    log_index committed, snapshot;
  };

  known look_at(node_id id) const;
  void compare_logs(node_id id, const known& before, const known& after, std::vector<fact>& to);

  const cluster& nodes_;
  const world& seen_;
  std::map<node_id, known> known_;
};

}  // namespace troupe::sim::story
