// How an empty node becomes a member of a running cluster.
//
// The node asks any member to add it as a learner, waits until it has the cluster's log, and then
// asks to become a voter. When a step fails, the node reports the reason once and tries again, for
// ever: a node that waits is easier to operate than one that gave up.
#pragma once

#include <functional>
#include <vector>

#include "actors/protocol/messages/interfaces.h"

namespace troupe {

struct join_options {
  node_id id;
  std::string address;               // at which the other nodes reach this one
  uint64_t incarnation = 0;          // of its data directory
  bool voter = true;                 // false: the node stays a learner
  server_actor server;               // this node's own
  std::vector<std::string> members;  // their addresses, which are asked in turn
  std::function<peer_actor(const std::string& address)> connect = {};
  // These two are called from any thread: once, and with each new reason for a delay.
  std::function<void()> on_joined = {};
  std::function<void(const std::string& line)> on_waiting = {};
  // Why this node must not join; empty: it may. It gets a member's status, and that member's
  // answer to `query`, which is a stale read. Without a query the answer is empty.
  std::function<std::string(const status& member, std::string_view answer)> objection = {};
  std::string query = {};
};

// The actor ends when the node has joined as its options say, or with the server.
void start_joining(caf::actor_system& system, join_options options);

}  // namespace troupe
