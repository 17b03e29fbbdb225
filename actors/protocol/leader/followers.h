// The replicators of one leadership: one for each other member, each in a session of its own.
#pragma once

#include <map>
#include <utility>

#include "actors/core/leadership.h"
#include "actors/protocol/context/node_context.h"
#include "actors/protocol/leader/replicator.h"
#include "caf/typed_event_based_actor.hpp"

namespace troupe {

class followers {
 public:
  using self_ptr = leader_actor::pointer;

  // `session` is that of the leadership; each follower's also names the membership in which the
  // leader found it. Spawned actors are linked to `self`.
  followers(self_ptr self, context_ptr node, core::session session, uint64_t cluster,
            leader_news news)
      : self_(self), node_(std::move(node)), session_(session), cluster_(cluster), news_(news) {}

  // What a session begins with: the leader's log as far as it is committed, and the batches after
  // that. These are sent even to a follower that has them, because its acknowledgement may have
  // been lost with an older session.
  struct backlog {
    core::log_view log;
    std::vector<batch_ptr> rest;
    confirm now;  // the round under way
  };

  // Ends the sessions with nodes that left or have another address: their acknowledgements do not
  // count from now on. All other nodes keep their sessions.
  void part(const core::membership& members);
  // Begins a session with each node of `members` that has none.
  void follow(const core::membership& members, const log_id& members_at, const backlog& b,
              const std::map<node_id, peer_actor>& peers);
  // Null when the node has no replicator.
  peer_actor link(node_id id) const;

  // Whether a report belongs to a present session (openraft's replication session). One from before
  // a node was removed and added again does not.
  bool current(node_id from, const core::session& session) const;

  template <class Message>
  void tell(const Message& m) {
    for (auto& [id, f] : all_) self_->send(f.actor, m);
  }

  // Sends a new batch to all. With `may_delay_send`, those that the last commit did not need may
  // wait with it, and then get several batches in one request.
  void replicate(const batch_ptr& b, log_index committed, bool may_delay_send);
  void on_commit(const core::leadership& protocol);
  // These tell the replicators, if the value differs from what they know.
  void announce_offset(std::optional<std::chrono::seconds> offset) {
    if (std::exchange(news_.time_offset, offset) != offset) tell(news_);
  }
  void announce_shortage(bool is_short) {
    if (std::exchange(news_.use_reserve, is_short) != is_short) tell(news_);
  }
  void announce_founding(core::founding_id id) {
    if (std::exchange(news_.founding, id) != id) tell(news_);
  }

  size_t size() const { return all_.size(); }
  std::map<node_id, replicator_actor> actors() const;

 private:
  struct follower {
    replicator_actor actor;
    peer_actor link;
    core::session session;
    std::string address;
    bool needed = true;  // by the last commit
  };

  void end(const replicator_actor& actor);

  self_ptr self_;
  context_ptr node_;
  core::session session_;
  uint64_t cluster_;
  std::map<node_id, follower> all_;
  leader_news news_;
};

}  // namespace troupe
