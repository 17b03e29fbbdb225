// Stops a node whose data directory must not take part in the cluster, and marks the directory so
// that no node starts with it again. Such a directory
// - is an older copy of its member's: it lacks an entry that the member wrote (core/registrar.h);
// - is a copy whose original runs: the node was started at another address, and another process
//   with the same directory answers at the member's;
// - has bootstrapped a cluster of one in place of the lost directory of a cluster's founder.
//
// Each of these needs proof that only the node's own cluster can give, because any cluster may
// come to have this node's address in its membership.
//
// Part of the server actor.
#pragma once

#include <string>

#include "actors/protocol/messages/alarm.h"
#include "actors/protocol/server/server_part.h"

namespace troupe {

class directory_guard : server_part {
 public:
  // `seed` is the server's random seed.
  directory_guard(const server_part& base, uint64_t seed);

  // Identifies this start of the node, as `status::run`.
  uint64_t run() const { return run_; }

  // If the node has moved, looks for its original until a leader is known.
  void begin(const peer_table::finder& find);
  // True while the node must not campaign, because it may be a copy whose original has not had the
  // time to answer.
  bool holds_back() const { return holds_back_; }
  // Returns true when holds_back() has just become false. `leads`: this node is the leader.
  bool on_tick(const tick& t, bool leads);

  // These return true when they have stopped the node.
  // A node of `cluster` has addressed this one, and knows its directory as `known`.
  bool on_addressed(uint64_t cluster, const core::known_directory& known, bool leads);
  // Another node has sent its status.
  bool on_status(const status& other);

 private:
  void ask_for_original();
  bool missed_growth(const core::known_directory& known) const;
  bool replaces_founder(uint64_t cluster, const core::known_directory& known) const;
  void refuse_copy(const std::string& proof);
  void refuse(const std::string& why);

  const uint64_t run_;
  std::string old_address_;
  peer_actor original_;  // at that address; null when it is not looked for
  instant held_until_;
  bool holds_back_ = false;
  bool refused_ = false;
  alarm again_;
};

}  // namespace troupe
