// Stops a node among members whose release is too old to be its peers. As their leader it would
// raise the cluster version to `oldest_peer`, and they would exit.
//
// Only a cluster that has run below that version can have such members, so no other is asked. If
// they are a minority, the rest goes on without them.
//
// Part of the server actor.
#pragma once

#include <set>

#include "actors/protocol/messages/alarm.h"
#include "actors/protocol/server/server_part.h"

namespace troupe {

class release_guard : server_part {
 public:
  explicit release_guard(const server_part& base) : server_part(base) {}

  // True while the node must not campaign, because no quorum is known to run a recent release.
  bool holds_back() const;
  void on_membership();
  // Returns true when holds_back() has become false since the last tick.
  bool on_tick(const tick& t);

 private:
  bool may_have_old_members() const;
  void ask_members();
  void on_status(const status& member);

  std::set<node_id> recent_{node_.id}, too_old_;
  bool has_held_back_ = false;
  alarm again_;
};

}  // namespace troupe
