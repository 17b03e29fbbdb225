// One run of a plain node, or of a replica on a host. It reports the decisions of its actors to its
// group's judge.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "actors/raft.h"
#include "testing/simulator/cluster/group.h"
#include "testing/simulator/cluster/ledger.h"
#include "testing/simulator/cluster/watched_storage.h"

namespace troupe {
class server;
}

namespace troupe::sim {

class replica {
 public:
  // Finds the replica of the same group on another site; null if that site has none.
  using finder = std::function<replica*(node_id)>;

  replica(node_id id, group& of, std::weak_ptr<watched_storage> log, finder others);
  // Reports a crash to the judge. The actors may run for some more steps, which are not reported.
  ~replica();
  replica(const replica&) = delete;
  replica& operator=(const replica&) = delete;

  std::shared_ptr<ledger> make_machine(size_t state_size);
  void on_start(const raft& handle) { handle_ = handle; }
  void on_commit() {
    if (const auto log = log_.lock()) log->on_commit();
  }
  // Must be called after each step of one of the replica's actors.
  void observe(caf::actor_id ran);

  bool has_started() const { return handle_.has_value(); }
  bool has_exited() const;
  group& of() const { return group_; }
  raft& handle() { return handle_.value(); }
  const raft& handle() const { return handle_.value(); }
  troupe::metrics metrics() const { return handle().metrics(); }
  ledger& machine() { return *machine_; }
  const ledger& machine() const { return *machine_; }
  // The state of the server actor; null before the actor's first step and after its last.
  const server* inner() const;
  // The leader actor; null while the replica does not lead.
  leader_actor current_leader() const;
  // The replica's leader actors, including those that are about to exit.
  std::vector<caf::actor_id> leaders() const;

 private:
  struct seen_leader {
    leader_actor actor;
    vote elected;
    batches log;               // the log at the leader's election
    core::membership members;  // the effective membership before the leader's last step
    log_index committed;
  };

  void observe_server(const server& s);
  void observe_election(const server& s);
  void observe_leader(seen_leader& l);
  void note_last_words(log_index upto);
  void on_applied(log_index index, uint64_t command, const entry& e);

  const node_id id_;
  group& group_;
  judge& judge_ = group_.rules;
  const std::weak_ptr<watched_storage> log_;  // a replica that failed must release its files
  const finder others_;
  std::shared_ptr<ledger> machine_;
  std::optional<raft> handle_;
  log_index committed_;  // the commit index as a follower
  log_index known_;      // the highest commit index, as a follower or as a leader
  std::map<caf::actor_id, seen_leader> leaders_;
  caf::actor_id newest_leader_ = 0;
  std::optional<seen_leader> ended_;  // the last leader actor that exited by itself
};

}  // namespace troupe::sim
