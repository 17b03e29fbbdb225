// What a leader has learnt about the members' data directories, and the membership lacks.
//
// The incarnation tells a directory from an empty one, but not from a copy of itself. So whenever a
// member has started, the leader registers a committed entry that the member wrote since
// (member::acknowledged). No copy from before that start has the entry, and the directory itself
// never loses it. The entry is a fact about the past, so it may be used before the membership that
// names it is committed, and needs no file beside the log.
#pragma once

#include <map>
#include <optional>
#include <set>

#include "absl/functional/function_ref.h"
#include "actors/core/membership.h"

namespace troupe::core {

class registrar {
 public:
  // The first data directory of a node counts: with another disk it is not the node that voted.
  void on_incarnation(const membership& members, node_id id, uint64_t incarnation);
  // The node's log ended at `last` when it started. True when that is news.
  bool on_start(const membership& members, node_id id, const log_id& last);

  // Members that came back with another data directory, until the registered one answers again.
  void set_replaced(node_id id, bool replaced) {
    if (replaced)
      replaced_.insert(id);
    else
      replaced_.erase(id);
  }
  bool is_replaced(node_id id) const { return replaced_.contains(id); }
  void on_membership(const membership& next) {
    std::erase_if(replaced_, [&](node_id id) { return !next.contains(id); });
  }

  // The nodes whose incarnations are not registered yet. They must not vote or lead before that.
  std::set<node_id> unregistered() const;
  bool knows_incarnations() const { return !incarnations_.empty(); }
  bool is_unregistered(node_id id) const { return incarnations_.contains(id); }
  bool has_news() const { return knows_incarnations() || !starts_.empty(); }

  // `members` with those incarnations.
  membership known(const membership& members) const;
  // The same, to be written to the log.
  membership take_incarnations(const membership& members);
  // `members` with an entry for each node that has written one since its start; nothing when no
  // node has. `held` gives the last committed entry that a node has acknowledged.
  std::optional<membership> take_starts(const membership& members,
                                        absl::FunctionRef<log_id(node_id)> held);

 private:
  std::map<node_id, uint64_t> incarnations_;
  std::map<node_id, log_id> starts_;
  std::set<node_id> replaced_;
};

// `next`, which is to follow `current` in the log, with member::founded up to date.
membership with_founder(const membership& current, const membership& next, log_time now);

}  // namespace troupe::core
